package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.RowSecurity;
import io.outboxcdc.sql.internal.task.store.UpgradeCheck;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_EVENT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;

/** Reads the tables of {@code 57_audit.sql}, so that {@code status} needs no connection to the monitor that audits. */
public final class AuditReading {

    private static final String NOT_INSTALLED =
            "the tables of sql/57_audit.sql are missing, or this role cannot read them";

    private static final String PROGRESS = """
            SELECT (SELECT taken_at FROM %2$s WHERE pipeline = s.pipeline ORDER BY before_xid LIMIT 1),
                extract(epoch FROM now() - taken_at), verified, unverified, unverified - listed, doubt, doubted_at > now() - interval '1 hour'
            FROM %1$s s JOIN %2$s m USING (pipeline) WHERE pipeline = ? AND m.xmin = written_xid ORDER BY before_xid DESC LIMIT 1""";

    private static final String OBSTACLE = """
            SELECT CASE WHEN checked_at < now() - interval '5 minutes' AND obstacle <> ?
                THEN 'no round has ended recently; see the log of the monitor' ELSE obstacle END
            FROM %s WHERE pipeline = ?""";

    private static final String UNVERIFIED = """
            SELECT count(*), coalesce(to_char(min(created_at) AT TIME ZONE 'UTC', '" created from "YYYY-MM-DD"T"HH24:MI:SS"Z"')
                || to_char(max(created_at) AT TIME ZONE 'UTC', '" to "YYYY-MM-DD"T"HH24:MI:SS"Z"'), ''), (array_agg(DISTINCT reason))[:3]
            FROM (SELECT created_at, coalesce(reason, '') AS reason %s LIMIT %s) AS found HAVING count(*) > 0""";

    private AuditReading() {}

    /**
     * The outbox beside which a pipeline's audit is stored: the one where the audit has already started, or else the first that
     * has the audit's tables. Outdated tables do not count.
     */
    public static Optional<TableName> home(Connection connection, List<TableName> outboxes, String slot)
            throws SQLException {
        List<TableName> installed = new ArrayList<>();

        for (TableName outbox :
                outboxes.stream().sorted(Comparator.comparing(TableName::sql)).toList()) {
            OutboxStore store = OutboxStore.open(connection, outbox);
            if (store.canRead(AUDIT_STATE, AUDIT_MARK, AUDIT_EVENT)
                    && UpgradeCheck.ofSchema(store, UpgradeCheck.Part.AUDIT).isEmpty()) {
                installed.add(outbox);
            }
        }
        if (installed.size() > 1) {
            for (TableName outbox : installed) {
                String state = AUDIT_STATE.sql(connection, outbox);
                if (Sql.isTrue(
                        connection,
                        "EXISTS (SELECT FROM " + state + " WHERE pipeline = ?)",
                        Shard.of(slot).base())) {
                    return Optional.of(outbox);
                }
            }
        }
        return installed.stream().findFirst();
    }

    /** Why {@link #home} is empty. */
    public static String whyNoHome(Connection connection, List<TableName> outboxes) throws SQLException {
        for (TableName outbox : outboxes) {
            Optional<String> outdated = outdated(connection, outbox);
            if (outdated.isPresent()) {
                return outdated.get();
            }
        }
        return NOT_INSTALLED;
    }

    private static Optional<String> outdated(Connection connection, TableName outbox) throws SQLException {
        return UpgradeCheck.ofSchema(OutboxStore.open(connection, outbox), UpgradeCheck.Part.AUDIT);
    }

    /** The problem and its fix, if row-level security can hide rows of these tables. */
    public static Optional<String> hiddenRows(Connection connection, TableName outbox, RowSecurity.Tables tables)
            throws SQLException {
        return RowSecurity.find(connection, outbox, tables, null).stream()
                .filter(RowSecurity::hidesRows)
                .map(found -> found.problem() + ". " + found.policyFix())
                .findFirst();
    }

    public static AuditFacts read(Connection connection, List<TableName> outboxes, String slot) throws SQLException {
        Optional<TableName> home = home(connection, outboxes, slot);
        if (home.isEmpty()) {
            return AuditFacts.notAudited(whyNoHome(connection, outboxes));
        }
        Optional<String> hidden = hiddenRows(connection, home.get(), RowSecurity.Tables.FOR_FINDINGS);
        if (hidden.isPresent()) {
            return AuditFacts.notAudited(hidden.get());
        }
        String pipeline = Shard.of(slot).base();
        String state = AUDIT_STATE.sql(connection, home.get());
        AuditFindingsTable findings = AuditFindingsTable.of(connection, home.get(), pipeline);
        // Read the checkpoint before the findings, so that it is never shown without those that were stored with it.
        Optional<AuditFacts.Progress> progress = Sql.first(
                connection,
                PROGRESS.formatted(state, AUDIT_MARK.sql(connection, home.get())),
                row -> new AuditFacts.Progress(
                        row.getObject(1, OffsetDateTime.class).toInstant(),
                        Math.max(0, row.getDouble(2)),
                        row.getLong(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getString(6),
                        row.getBoolean(7)),
                pipeline);
        return new AuditFacts(
                progress,
                Sql.texts(connection, OBSTACLE.formatted(state), AuditFacts.LEFT_TO_COMMAND, pipeline).stream()
                        .findFirst()
                        .orElse(
                                "no audit has started; it needs a monitor with the addresses of Kafka Connect and Kafka (docs/how-to/find-and-repair-events.md#audit-delivery)"),
                events(connection, findings, "state = 'missing'"),
                events(connection, findings, "state = 'duplicated' AND found_at > now() - interval '1 hour'"),
                unverified(connection, findings));
    }

    private static AuditFacts.Unverified unverified(Connection connection, AuditFindingsTable findings)
            throws SQLException {
        return Sql.first(
                        connection,
                        UNVERIFIED.formatted(findings.from("state = 'unverified'"), AuditFacts.Events.MAX_COUNT),
                        row -> new AuditFacts.Unverified(row.getLong(1), row.getString(2), List.of((String[])
                                row.getArray(3).getArray())))
                .orElse(AuditFacts.Unverified.NONE);
    }

    private static AuditFacts.Events events(Connection connection, AuditFindingsTable findings, String condition)
            throws SQLException {
        String first = findings.from(condition) + " ORDER BY found_at LIMIT ";
        List<String> ids = Sql.texts(connection, "SELECT event_id" + first + 5);
        return ids.isEmpty()
                ? AuditFacts.Events.NONE
                : new AuditFacts.Events(
                        Sql.number(
                                connection,
                                "SELECT count(*) FROM (SELECT" + first + AuditFacts.Events.MAX_COUNT + ") AS found"),
                        ids);
    }
}
