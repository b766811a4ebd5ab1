package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.RowSecurity;
import io.outboxcdc.sql.internal.task.store.UpgradeCheck;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_EVENT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;

/** Reads the tables of {@code 57_audit.sql}, so that {@code status} needs no connection to the monitor that audits. */
public final class AuditReading {

    private static final String NOT_INSTALLED =
            "the tables of sql/57_audit.sql are missing, or this role cannot read them";

    private static final String NOT_STARTED =
            "no audit has started; it needs a monitor with the addresses of Kafka Connect and Kafka (docs/how-to/find-and-repair-events.md#audit-delivery)";

    /** Always one row, whose columns of the state and the last checkpoint are NULL until there is one. */
    private static final String STATE = """
            SELECT (SELECT taken_at FROM %2$s WHERE pipeline = s.pipeline ORDER BY before_xid LIMIT 1) AS since,
                extract(epoch FROM now() - taken_at) AS age, verified, unverified, unverified - listed AS not_auditable,
                doubt, doubted_at > now() - interval '1 hour' AS doubtful,
                CASE WHEN checked_at < now() - interval '5 minutes' AND obstacle <> ?
                    THEN 'no round has ended recently; see the log of the monitor' ELSE obstacle END AS obstacle,
                EXISTS (%3$s) OR EXISTS (%4$s) AS has_findings
            FROM (SELECT ?::text) AS given (name) LEFT JOIN %1$s s ON s.pipeline = name
            LEFT JOIN LATERAL (SELECT * FROM %2$s WHERE pipeline = s.pipeline AND xmin = written_xid ORDER BY before_xid DESC LIMIT 1) m ON true""";

    private static final String DUPLICATED = "state = 'duplicated' AND found_at > now() - interval '1 hour'";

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
        return home(new OutboxStores(connection), outboxes, slot);
    }

    public static Optional<TableName> home(OutboxStores stores, List<TableName> outboxes, String slot)
            throws SQLException {
        List<TableName> installed = new ArrayList<>();

        for (TableName outbox :
                outboxes.stream().sorted(Comparator.comparing(TableName::sql)).toList()) {
            OutboxStore store = stores.of(outbox);
            if (store.canRead(AUDIT_STATE, AUDIT_MARK, AUDIT_EVENT)
                    && UpgradeCheck.ofSchema(store, UpgradeCheck.Part.AUDIT).isEmpty()) {
                installed.add(outbox);
            }
        }
        if (installed.size() > 1) {
            for (TableName outbox : installed) {
                String state = stores.of(outbox).home().sql(AUDIT_STATE);
                if (Sql.isTrue(
                        stores.connection(),
                        "EXISTS (SELECT FROM " + state + " WHERE pipeline = ?)",
                        Shard.of(slot).base())) {
                    return Optional.of(outbox);
                }
            }
        }
        return installed.stream().findFirst();
    }

    /** Why {@link #home} is empty. */
    public static String whyNoHome(OutboxStores stores, List<TableName> outboxes) throws SQLException {
        for (TableName outbox : outboxes) {
            Optional<String> outdated = UpgradeCheck.ofSchema(stores.of(outbox), UpgradeCheck.Part.AUDIT);
            if (outdated.isPresent()) {
                return outdated.get();
            }
        }
        return NOT_INSTALLED;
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
        return read(new OutboxStores(connection), outboxes, slot);
    }

    public static AuditFacts read(OutboxStores stores, List<TableName> outboxes, String slot) throws SQLException {
        Optional<TableName> home = home(stores, outboxes, slot);
        if (home.isEmpty()) {
            return AuditFacts.notAudited(whyNoHome(stores, outboxes));
        }
        Connection connection = stores.connection();
        OutboxStore store = stores.of(home.get());
        if (Stream.of(AUDIT_STATE, AUDIT_MARK, AUDIT_EVENT)
                .anyMatch(kind -> store.table(kind).hasRowSecurity())) {
            Optional<String> hidden = hiddenRows(connection, home.get(), RowSecurity.Tables.FOR_FINDINGS);
            if (hidden.isPresent()) {
                return AuditFacts.notAudited(hidden.get());
            }
        }
        Home tables = store.home();
        AuditFindingsTable findings =
                new AuditFindingsTable(home.get(), tables, Shard.of(slot).base());
        String query = STATE.formatted(
                tables.sql(AUDIT_STATE),
                tables.sql(AUDIT_MARK),
                findings.ids(AuditFindingsTable.OPEN),
                findings.ids(DUPLICATED));
        // The findings are read after the checkpoint, so that it is never shown without those that were stored with it.
        RowMapper<AuditFacts> facts = row -> {
            boolean any = row.getBoolean("has_findings");
            return new AuditFacts(
                    progress(row),
                    Objects.requireNonNullElse(row.getString("obstacle"), NOT_STARTED),
                    any ? events(connection, findings, "state = 'missing'") : AuditFacts.Events.NONE,
                    any ? events(connection, findings, DUPLICATED) : AuditFacts.Events.NONE,
                    any ? unverified(connection, findings) : AuditFacts.Unverified.NONE);
        };
        return Sql.list(connection, query, facts, AuditFacts.LEFT_TO_COMMAND, findings.pipeline())
                .getFirst();
    }

    private static Optional<AuditFacts.Progress> progress(ResultSet row) throws SQLException {
        return row.getString("age") == null
                ? Optional.empty()
                : Optional.of(new AuditFacts.Progress(
                        row.getObject("since", OffsetDateTime.class).toInstant(),
                        Math.max(0, row.getDouble("age")),
                        row.getLong("verified"),
                        row.getLong("unverified"),
                        row.getLong("not_auditable"),
                        row.getString("doubt"),
                        row.getBoolean("doubtful")));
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
