package io.outboxcdc.pipeline.postgres.slot;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.service.Job;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.PRESENCE;

/**
 * Shows in the database that a monitor or a recovery service runs, and what it reports about each of its slots.
 *
 * <p>An advisory lock shows that it runs. The lock ends with the program, is visible from every database of the server, and needs no
 * table, privilege or disk space. The report is a row of {@code outbox_presence}, which counts only while its session has that lock.
 * A transaction pooler would pass a lock to other clients, so there the row alone counts, until it expires.
 */
public final class Presence implements AutoCloseable {

    /** What a program says about one slot. Jackson stores it, and other versions read it. */
    public interface Report {
        /** The part whose change is stored at once. The rest waits for the next renewal. */
        default Object essence() {
            return this;
        }
    }

    /** A kind of program, with its lock for each slot and its key in the row's JSON. */
    public record Program<T extends Report>(String key, Class<T> type, Function<String, AdvisoryLock> lock) {}

    /** A running program. It has no report if it is older than the table, or if either role lacks the privileges for that. */
    public record Instance<T>(Optional<T> report, Duration age) {}

    private static final Duration RENEWAL = Duration.ofSeconds(10);
    private static final Duration TABLE_SEARCH = Duration.ofMinutes(1);
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /**
     * The server ends the session of a program that is frozen, or whose host has died. A managed service makes read-only the default
     * when its disk is nearly full.
     */
    private static final String OWN_SESSION = """
            SET idle_session_timeout = '1min'; SET synchronous_commit = off; SET lock_timeout = '2s';
            SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE""";

    /** The same settings for one statement, because a pooler would pass them to other clients. */
    private static final String POOLED = """
            BEGIN ISOLATION LEVEL READ COMMITTED, READ WRITE; SET LOCAL synchronous_commit = off; SET LOCAL lock_timeout = '2s';
            %s; COMMIT""";

    private static final String STORE = """
            WITH expired AS (DELETE FROM %1$s WHERE expires_at < now() AND instance <> ?)
            INSERT INTO %1$s SELECT ?::name, ?, CASE WHEN ? THEN pg_backend_pid() END, now() + interval '1 minute', ?::jsonb
            ON CONFLICT (slot_name, instance) DO UPDATE SET pid = excluded.pid, expires_at = excluded.expires_at, report = excluded.report""";

    private static final String HOLDERS = """
            SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND granted AND classid::bigint << 32 | objid::bigint = hashtextextended(?, 0)
              AND database = (SELECT oid FROM pg_database WHERE datname = current_database())""";

    private static final String REPORTS = """
            SELECT report -> ?, extract(epoch FROM now() + interval '1 minute' - expires_at) * 1000
            FROM (%s) AS holder FULL JOIN (
                SELECT * FROM %s WHERE slot_name = ? AND expires_at > now() AND report -> ? IS NOT NULL) AS stored USING (pid)
            WHERE holder.pid IS NOT NULL OR stored.pid IS NULL""";

    private final UUID instance = UUID.randomUUID();
    private final DatabaseAddress address;
    private final Program<?> program;
    private final Supplier<? extends Map<String, ? extends Report>> reports;
    private final Job job;

    // Only the job uses these.
    private final Set<String> locked = new HashSet<>();
    private final Map<String, StoredTable> tables = new HashMap<>();
    private Map<String, Object> stored = Map.of();
    private @Nullable Connection session;
    private boolean ownsSession;
    private long nextRenewal = System.nanoTime();
    private long nextSearch = System.nanoTime();

    /** Starts to show the reports, by slot. It has a thread and a session of its own, because its program can be busy for an hour. */
    public <T extends Report> Presence(DatabaseAddress address, Program<T> program, Supplier<Map<String, T>> reports) {
        this.address = address;
        this.program = program;
        this.reports = reports;
        this.job = Job.every(program.key() + "-presence", Duration.ofMillis(200), this::renewIfDue, this::disconnect);
    }

    /** The instances of the program that watch this slot of the connection's database. A standby shows none of its primary's. */
    public static <T extends Report> List<Instance<T>> read(
            Connection connection, Program<T> program, TableName outbox, String slot) throws SQLException {
        return read(connection, program, OutboxStore.probe(connection, outbox, PRESENCE), slot);
    }

    static <T extends Report> List<Instance<T>> read(
            Connection connection, Program<T> program, StoredTable table, String slot) throws SQLException {
        String lock = program.lock().apply(slot).name();
        if (!table.isReadable()) {
            return Sql.list(connection, HOLDERS, _ -> new Instance<T>(Optional.empty(), Duration.ZERO), lock);
        }
        return Sql.list(
                connection,
                REPORTS.formatted(HOLDERS, table.sql()),
                row -> new Instance<>(
                        parse(row.getString(1), program.type()), Duration.ofMillis((long) row.getDouble(2))),
                program.key(),
                lock,
                slot,
                program.key());
    }

    @Override
    public void close() {
        job.finish(Duration.ofSeconds(1));
    }

    private static <T> Optional<T> parse(@Nullable String json, Class<T> type) {
        try {
            return json == null ? Optional.empty() : Optional.ofNullable(JSON.readValue(json, type));
        } catch (JsonProcessingException ofAnotherVersion) {
            return Optional.empty();
        }
    }

    private void renewIfDue() {
        Map<String, ? extends Report> current = reports.get();
        Map<String, Object> essences = new HashMap<>();
        current.forEach((slot, report) -> essences.put(slot, report.essence()));
        if (essences.equals(stored) && System.nanoTime() - nextRenewal < 0) {
            return;
        }
        stored = essences;
        nextRenewal = System.nanoTime() + RENEWAL.toNanos();
        if (!current.keySet().containsAll(locked) || current.isEmpty()) {
            disconnect();
        }
        boolean hadSession = session != null;
        if (!current.isEmpty() && !renew(current) && hadSession) {
            renew(current);
        }
    }

    /** Returns whether the primary answered. The program's other work reports an unreachable database. */
    private boolean renew(Map<String, ? extends Report> current) {
        try {
            // A session that has stored reports is on a primary, which must restart to become a standby.
            boolean onPrimary = ownsSession && !tables.isEmpty();
            Connection open = session == null ? connect() : session;
            // After a failover, the address may resolve to the new primary.
            if (onPrimary || !Sql.isTrue(open, "pg_is_in_recovery()")) {
                for (String slot : current.keySet()) {
                    if (ownsSession && locked.add(slot)) {
                        program.lock().apply(slot).share(open);
                    }
                }
                findTables(open, current.keySet());
                for (Map.Entry<String, ? extends Report> report : current.entrySet()) {
                    store(open, report.getKey(), report.getValue());
                }
                return true;
            }
        } catch (SQLException e) {
            // The next renewal reconnects.
        }
        disconnect();
        return false;
    }

    private Connection connect() throws SQLException {
        Connection open = address.connect(RENEWAL);
        session = open;
        nextSearch = System.nanoTime();
        try {
            Poolers.requireOwnSession(open, address::connect);
            Sql.execute(open, OWN_SESSION);
            ownsSession = true;
        } catch (SQLException transactionPooler) {
            ownsSession = false;
        }
        return open;
    }

    /** A report belongs beside the outbox that has registered its slot. */
    private void findTables(Connection open, Set<String> slots) throws SQLException {
        if (tables.keySet().containsAll(slots) || System.nanoTime() - nextSearch < 0) {
            return;
        }
        nextSearch = System.nanoTime() + TABLE_SEARCH.toNanos();
        for (StoredTable table : OutboxStore.search(open, PRESENCE)) {
            for (String slot : slots) {
                if (table.ownedLikeOutbox()
                        && table.allows("INSERT")
                        && SlotRegistrations.read(open, table.outbox(TableName::new), slot)
                                .isPresent()) {
                    tables.put(slot, table);
                }
            }
        }
    }

    /** The lock outlasts a failure, as on a full disk, or after an upgrade has moved the table. */
    private void store(Connection open, String slot, Report report) throws SQLException {
        StoredTable table = tables.get(slot);
        if (table == null) {
            return;
        }
        // PostgreSQL's JSON has no NUL, and not every server encoding has the other characters.
        String json =
                JSON.valueToTree(Map.of(program.key(), report)).toString().replaceAll("[^ -~]|(?<!\\\\)\\\\u0000", " ");
        try {
            String store = STORE.formatted(table.sql());
            Sql.execute(
                    open, ownsSession ? store : POOLED.formatted(store), instance, slot, instance, ownsSession, json);
        } catch (SQLException e) {
            tables.remove(slot);
            // This also fails if the session is lost.
            Sql.execute(open, ownsSession ? "SELECT" : "ROLLBACK");
        }
    }

    private void disconnect() {
        try (Connection _ = session) {
            session = null;
            locked.clear();
            tables.clear();
        } catch (SQLException e) {
            // The server releases the locks of a broken session.
        }
    }
}
