package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.verify.OutboxDatabase.RowsRead;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Whether the publisher has acknowledged the compared rows. The connector and the relay acknowledge only what Kafka has stored. */
public enum DeliveryState {
    /** All slots have confirmed them, so a row that Kafka lacks is lost. */
    CONFIRMED,
    /** A slot has not confirmed them yet. */
    BEHIND,
    /** A slot is missing or lost. */
    MISSING,
    /** The server is a standby that lacks a slot. */
    ELSEWHERE,
    /** The relay has marked all compared rows as published. */
    RELAYED,
    /** The relay has not marked all compared rows as published yet. */
    RELAYING;

    private static final Duration PAUSE = Duration.ofMillis(200);

    /** Waits until the state is final, or the timeout. */
    static DeliveryState await(
            Connection connection, List<String> slots, RowsRead rows, Duration atMost, ProgressLog progress)
            throws SQLException, InterruptedException {
        return Poll.until(
                () -> readAndReport(connection, slots, rows, progress),
                state -> state != BEHIND && state != RELAYING,
                atMost,
                PAUSE);
    }

    private static DeliveryState readAndReport(
            Connection connection, List<String> slots, RowsRead rows, ProgressLog progress) throws SQLException {
        DeliveryState state = read(connection, slots, rows.position());
        // A slot that remains beside a relay holds rows from before the handover.
        if ((state == MISSING || state == ELSEWHERE) && rows.published().isPresent()) {
            state = Sql.isTrue(connection, rows.published().get()) ? RELAYED : RELAYING;
        }
        switch (state) {
            case MISSING -> requireOfThisDatabase(connection, slots);
            case RELAYING -> progress.say("waiting for the relay");
            case BEHIND ->
                progress.say("waiting for slot " + String.join(", ", slots) + " to confirm " + rows.position());
            default -> {}
        }
        return state;
    }

    /** Slot names are server-wide, and another database's slot has seen none of these rows. */
    private static void requireOfThisDatabase(Connection connection, List<String> slots) throws SQLException {
        for (String name : slots) {
            String database = new CatalogReader(connection)
                    .slot(name)
                    .map(ReplicationSlot::database)
                    .orElse("");
            if (!database.isEmpty() && !database.equals(currentDatabase(connection))) {
                throw new CannotVerifyException("Wrong database: slot " + name + " belongs to database " + database
                        + ". Check --jdbc-url and --slot.");
            }
        }
    }

    private static DeliveryState read(Connection connection, List<String> slots, String position) throws SQLException {
        DeliveryState state = CONFIRMED;
        for (String name : slots) {
            Optional<ReplicationSlot> slot = new CatalogReader(connection).slot(name);
            if (slot.isEmpty() || slot.get().lost() || !slot.get().database().equals(currentDatabase(connection))) {
                return Sql.isTrue(connection, "SELECT pg_is_in_recovery()") ? ELSEWHERE : MISSING;
            }
            if (slot.get()
                    .confirmed()
                    .filter(lsn -> lsn.compareTo(Lsn.parse(position)) >= 0)
                    .isEmpty()) {
                state = BEHIND;
            }
        }
        return state;
    }

    /** Behind a pooler, the name in the URL can be an alias. */
    private static String currentDatabase(Connection connection) throws SQLException {
        return Sql.text(connection, "SELECT current_database()");
    }
}
