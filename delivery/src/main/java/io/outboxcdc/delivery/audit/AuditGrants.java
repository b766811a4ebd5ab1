package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.kafka.KafkaAcls;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Names the privilege that a refused round lacks. */
final class AuditGrants {
    /** Only the columns that the audit reads, so that the monitor cannot see a payload. */
    private static final String COLUMNS = """
            SELECT format(' Ask an administrator to run: GRANT SELECT (%s) ON %s TO %I;', string_agg(quote_ident(attname), ', '), attrelid::regclass, current_user)
            FROM pg_attribute WHERE attrelid = ?::regclass AND NOT has_column_privilege(attrelid, attnum, 'SELECT') AND attname""";

    private AuditGrants() {}

    /** Sentences with a leading space, or empty text if the failure is no refusal. */
    static String missing(Connection connection, List<MappedTable> tables, Exception failure) throws SQLException {
        if (!(failure instanceof SQLException refusal && SqlErrors.lacksPrivilege(refusal))) {
            return KafkaAcls.missing(Map.of(), failure).map(" "::concat).orElse("");
        }
        StringBuilder grants = new StringBuilder();
        for (MappedTable table : tables) {
            List<String> columns = new ArrayList<>(List.of("xmin", "xmax", "cmin"));
            columns.addAll(table.comparedColumns());
            Sql.texts(
                            connection,
                            COLUMNS + Sql.isAnyOf(columns, "name") + " GROUP BY attrelid",
                            table.id().sql())
                    .forEach(grants::append);
        }
        return grants.toString();
    }
}
