package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_EVENT;

/**
 * SQL for one pipeline's rows of {@code outbox_audit_event}.
 *
 * @param home the outbox beside which the audit is stored
 */
public record AuditFindingsTable(TableName home, Home tables, String pipeline) {

    /** The condition for the findings whose rows are kept until an operator acts. */
    public static final String OPEN = "state IN ('missing', 'unverified')";

    public static AuditFindingsTable of(Connection connection, TableName home, String pipeline) throws SQLException {
        return new AuditFindingsTable(home, OutboxStore.locate(connection, home), pipeline);
    }

    public String name() {
        return tables.sql(AUDIT_EVENT);
    }

    /** A FROM clause for the findings that meet a condition. */
    public String from(String condition) {
        return " FROM %s AS finding WHERE pipeline = %s AND (%s)".formatted(name(), Sql.literal(pipeline), condition);
    }

    public String ids(String condition) {
        return "SELECT event_id" + from(condition);
    }

    public boolean has(Connection connection, String condition) throws SQLException {
        return Sql.isTrue(connection, "EXISTS (" + ids(condition) + ")");
    }

    /** The condition that an id has such a finding. The alias keeps the finding's columns from hiding those of an outbox. */
    public String lists(String id, String condition) {
        return "EXISTS (SELECT FROM (%s) AS listed (listed_id) WHERE listed_id = %s)".formatted(ids(condition), id);
    }
}
