package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the recovery service is doing about a slot. The service shows it as the last statement of the session that holds its lock.
 * That needs no privilege, writes nothing to a database that may be the wrong one, and ends with the service.
 *
 * @param reason why it waits; otherwise empty
 */
public record ServiceReport(Activity activity, String reason) {

    /** Also stands for a service of a version that reports nothing, and for a role that cannot see its statement. */
    public static final ServiceReport WATCHING = new ServiceReport(Activity.WATCHING, "");

    /** Begins a reason to wait. The monitor reads these words from services of other versions, so they must stay. */
    public static final String AWAITS_FAILURE = "the task has not failed";

    /** Begins another reason, which the monitor reads likewise. */
    public static final String SLOT_INTACT = "the slot is intact";

    /** PostgreSQL shows 1,023 bytes of a statement by default. */
    private static final int ROOM = 1000;

    private static final String STATEMENTS = """
            SELECT coalesce(a.query, '') FROM pg_locks l LEFT JOIN pg_stat_activity a USING (pid)
            WHERE l.locktype = 'advisory' AND l.granted AND l.classid::bigint << 32 | l.objid::bigint = hashtextextended(?, 0)
                AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())""";

    /** Of several instances, the one that comes first here counts. The monitor reads these names from other versions. */
    public enum Activity {
        RECOVERING,
        WATCHING,
        WAITING
    }

    /** Shows the reports, by slot, until the session's next statement. */
    public static void publish(Connection session, Map<String, ServiceReport> reports) throws SQLException {
        int width = ROOM / Math.max(1, reports.size());
        // Printable ASCII cannot end a comment, and exists in every server encoding.
        String comments = reports.entrySet().stream()
                .map(each -> (prefix(each.getKey(), each.getValue().activity) + each.getValue().reason)
                        .replaceAll("[^ -~]", " "))
                .map(line -> line.length() < width ? line : line.substring(0, Math.max(2, width - 5)) + " ...")
                .collect(Collectors.joining("\n"));
        Sql.texts(session, "SELECT true\n" + comments);
    }

    /** Empty if no service watches the slot. */
    public static Optional<ServiceReport> read(Connection connection, String slot) throws SQLException {
        return Sql.texts(
                        connection,
                        STATEMENTS,
                        AdvisoryLock.recoveryService(slot).name())
                .stream()
                .map(statement -> in(statement, slot))
                .min(Comparator.comparing(ServiceReport::activity));
    }

    public boolean foundSlotIntact() {
        return waits() && reason.contains(SLOT_INTACT);
    }

    public boolean waits() {
        return activity == Activity.WAITING;
    }

    /** Whether it waits only because the task was still running. */
    public boolean awaitsFailure() {
        return waits() && reason.contains(AWAITS_FAILURE);
    }

    private static ServiceReport in(String statement, String slot) {
        for (String line : statement.lines().toList()) {
            for (Activity activity : Activity.values()) {
                String prefix = prefix(slot, activity);
                if (line.startsWith(prefix)) {
                    return new ServiceReport(activity, line.substring(prefix.length()));
                }
            }
        }
        return WATCHING;
    }

    private static String prefix(String slot, Activity activity) {
        return "-- " + slot + " " + activity + ":";
    }
}
