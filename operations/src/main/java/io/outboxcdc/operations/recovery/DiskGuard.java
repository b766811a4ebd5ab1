package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.listing.ListSupport;
import io.outboxcdc.operations.slot.EmergencyDrop;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.operations.slot.SlotRegistry;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Drops an outbox's slot before its WAL fills the disk, if a recovery can replay all that it holds. It decides from PostgreSQL's
 * catalog and our tables, so a check takes the same time whatever the slot holds. Not thread-safe.
 */
public final class DiskGuard {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration LOCK_WAIT = Duration.ofSeconds(30);
    private static final Duration REVIEW_IF_READY = Duration.ofMinutes(10);
    private static final Duration REVIEW_OTHERWISE = Duration.ofSeconds(15);

    private static final String POSITION = """
            SELECT confirmed_flush_lsn::text FROM pg_replication_slots
            WHERE slot_name = ? AND database = current_database() AND wal_status <> 'lost' AND NOT pg_is_in_recovery()
                AND confirmed_flush_lsn IS NOT NULL AND pg_current_wal_lsn() - restart_lsn >= ?""";

    public enum State {
        /** Nothing is known that would prevent a drop. */
        READY,
        /** The slot could not be dropped if that became necessary. */
        UNABLE,
        /** The slot endangers the disk, and stays. */
        KEPT,
        /** This check has dropped the slot. */
        DROPPED
    }

    /** The reason completes "because", and is empty unless the state is {@code UNABLE} or {@code KEPT}. */
    public record Status(State state, String reason) {
        public static final Status READY = new Status(State.READY, "");
    }

    private final DatabaseAddress address;
    private final String slot;
    private Optional<Map<String, String>> seen = Optional.empty();
    private Status reviewed = Status.READY;
    private long nextReview = System.nanoTime();

    /** The login needs REPLICATION, and the privileges of the outbox's owner. */
    public DiskGuard(DatabaseAddress address, String slot) {
        this.address = address;
        this.slot = slot;
    }

    /** Takes the configuration that Kafka Connect has just reported. The next check stores it. */
    public void remember(String connector, Pipeline pipeline) throws SQLException {
        Optional<Map<String, String>> settings = Optional.of(RememberedConnector.settings(connector, pipeline));
        if (!settings.equals(seen)) {
            seen = settings;
            nextReview = System.nanoTime();
        }
    }

    public Status check(WalPressure pressure) throws SQLException, InterruptedException {
        boolean reviewIsDue = System.nanoTime() - nextReview >= 0;
        if (!pressure.isHigh() && !reviewIsDue) {
            return reviewed;
        }
        try (Connection connection = RecoverySession.open(address, TIMEOUT)) {
            // Managed services make that the default when the disk is nearly full.
            Sql.execute(connection, "SET default_transaction_read_only = off");
            if (reviewIsDue) {
                review(connection);
            }
            return act(connection, pressure);
        }
    }

    private void review(Connection connection) throws SQLException {
        if (seen.isPresent()) {
            new RememberedConnector(connection, slot).store(seen.get());
        }
        List<String> obstacles = new DropObstacles(connection, slot).find();
        reviewed = obstacles.isEmpty() ? Status.READY : new Status(State.UNABLE, String.join("; ", obstacles));
        nextReview = System.nanoTime() + (obstacles.isEmpty() ? REVIEW_IF_READY : REVIEW_OTHERWISE).toNanos();
    }

    private Status act(Connection connection, WalPressure pressure) throws SQLException, InterruptedException {
        Duration checkpoints = Duration.ofSeconds(
                Sql.number(connection, "SELECT setting::bigint FROM pg_settings WHERE name = 'checkpoint_timeout'"));
        // The sample may be older than a recovery, whose new slot retains nothing.
        Optional<String> position =
                Sql.first(connection, POSITION, row -> row.getString(1), slot, pressure.retainedBytes());
        if (!pressure.isDue(checkpoints) || position.isEmpty()) {
            return reviewed;
        }
        Optional<String> objection = pressure.objection();
        if (objection.isPresent()) {
            return kept(objection.get());
        }
        if (!AdvisoryLock.slotRecovery(slot).tryAcquire(connection, LOCK_WAIT)) {
            return kept("a recovery or another monitor is working on it");
        }
        review(connection);
        if (reviewed.state() == State.UNABLE) {
            return kept(reviewed.reason());
        }
        OutboxTables tables = OutboxTables.of(new RememberedConnector(connection, slot).read());
        return new EmergencyDrop(connection, slot, tables.routed(connection)).perform(position.get())
                ? new Status(State.DROPPED, "")
                : kept("a client is reading it, or does not release it");
    }

    private static Status kept(String reason) {
        return new Status(State.KEPT, reason);
    }

    /**
     * Finds what could lose or reorder an event if the slot were dropped now. These checks also cover the events that are written while
     * there is no slot. It asks only PostgreSQL, and decodes nothing.
     */
    record DropObstacles(Connection connection, String slot) {

        /** Each obstacle completes the sentence "The slot cannot be dropped, because". */
        List<String> find() throws SQLException {
            RememberedConnector remembered = new RememberedConnector(connection, slot);
            Optional<Pipeline> known = remembered.read();
            if (known.isEmpty()) {
                return List.of(
                        "outbox_slot has no record of its connector. That needs the shipped table with the current schema, and one answer from Kafka Connect");
            }
            Pipeline pipeline = known.get();
            if (!pipeline.usesOutboxConnector()) {
                return List.of("connector.class is not OutboxConnector, and Debezium's class would skip the events");
            }
            if (pipeline.routers().isEmpty()
                    || pipeline.publication().isEmpty()
                    || !pipeline.slot().equals(Optional.of(slot))
                    || !remembered.isReader()) {
                return List.of("nothing shows that the connector has read this slot");
            }
            return of(OutboxTables.of(known));
        }

        private List<String> of(OutboxTables outbox) throws SQLException {
            List<MappedTable> tables = outbox.selectedIfAny(connection);
            RecoveryRisks risks = new RecoveryRisks(connection, outbox.pipeline());
            List<String> obstacles = new ArrayList<>();
            for (MappedTable table : tables) {
                if (SlotRegistry.of(connection, slot, List.of(table.id()))
                        .read()
                        .isEmpty()) {
                    obstacles.add("the cleanup of " + table.id().unquoted() + " would not wait for the replay");
                } else {
                    new Deletions(connection, table.id()).look().ifPresent(obstacles::add);
                }
                // The remembered settings can be older than the application's first table-free event.
                String emit = table.id().related("emit").sql();
                if (Sql.isTrue(connection, "SELECT to_regproc(?) IS NOT NULL", emit)) {
                    obstacles.add("the events of " + table.id().related("emit").unquoted() + " exist only in the WAL");
                }
            }
            obstacles.addAll(risks.possibleLosses(slot, tables, true));
            if (!obstacles.isEmpty()) {
                return obstacles;
            }
            obstacles.addAll(risks.blockers(slot, tables, true));
            if (RecoveryPreflight.choseSnapshots(outbox.pipeline())) {
                obstacles.add("the connector would take a snapshot afterwards");
            }
            new ReplayOrder(connection, outbox).findings(false).forEach(order -> obstacles.add(order.cause()));
            new ListSupport(connection, outbox)
                    .obstacleForAnyLogin()
                    .ifPresent(reason -> obstacles.add("a recovery would have to reinsert the rows: " + reason));
            return obstacles;
        }
    }
}
