package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.slot.Situation.Reader;
import io.outboxcdc.monitor.core.Gap;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Applies an operation to a slot while watching its connector, which an operator such as Strimzi can resume at any moment.
 *
 * @param connector reads the connector's current state
 */
record SlotChange(String slot, SlotDatabase database, Supplier<Optional<Reader>> connector, SlotReport report) {
    private static final Duration OPEN_TRANSACTIONS = Duration.ofMinutes(5);

    /** The replay that follows the recreation of a slot. */
    interface Replay {
        long run() throws SQLException;
    }

    static void refuse(String slot, List<String> problems) {
        if (!problems.isEmpty()) {
            throw new CommandFailure("Slot " + slot + " is unchanged:\n  " + String.join("\n  ", problems));
        }
    }

    void awaitOpenTransactions(Connection connection) throws SQLException, InterruptedException {
        List<String> open = OpenTransactions.await(connection, OPEN_TRANSACTIONS, report::waitsFor);
        if (!open.isEmpty()) {
            refuse(
                    slot,
                    List.of("a new slot must wait for transactions that have been open for over "
                            + OPEN_TRANSACTIONS.toMinutes() + " minutes: " + String.join(", ", open)
                            + ". End them and retry."));
        }
    }

    /** Returns the number of replayed events. */
    long apply(Deed deed, Situation found, Loss loss, Optional<Replay> replay) throws SQLException {
        // Minutes may have passed since the first check.
        Situation now = database.read(connector.get());
        refuse(slot, Guards.problems(slot, now, deed, loss));
        database.log(deed, found, loss);
        if (replay.isEmpty()) {
            database.perform(deed, now, loss);
            return 0;
        }
        report.replaces();
        long events;
        try {
            database.perform(deed, now, loss);
            events = replay.get().run();
        } catch (SQLException e) {
            throw new CommandFailure(
                    "The recovery of slot " + slot + " is incomplete, and no event was replayed: " + e.getMessage()
                            + resumed()
                            + "\nThe events are still in the outbox. Keep the connector stopped and rerun the command.",
                    e);
        }
        report.sentAgain(events);
        checkOffset();
        return events;
    }

    /** A connector that ran before the replay has an offset that the slot has passed. One that starts after it reads all of the replay. */
    private void checkOffset() throws SQLException {
        // The slot is read first, because it never passes the offset of a running connector.
        Optional<Situation.Slot> current = database.read(Optional.empty()).slot();
        Optional<Reader> reader = connector.get();
        if (reader.isPresent()
                && Gap.between(
                                current.flatMap(Situation.Slot::confirmed),
                                reader.get().offset())
                        .isPresent()) {
            throw new CommandFailure(
                    "Connector " + reader.get().name() + " ran during the recovery and stored a stale offset. "
                            + Guards.howToStop(reader.get()) + " Then rerun the command.");
        }
        reader.filter(each -> !each.isStopped()).ifPresent(report::resumed);
    }

    private String resumed() {
        try {
            return connector
                    .get()
                    .filter(reader -> !reader.isStopped())
                    .map(reader -> "\nConnector " + reader.name() + " was resumed during the recovery. "
                            + Guards.howToStop(reader))
                    .orElse("");
        } catch (CommandFailure unreachable) {
            return "\nThe connector's state is unknown: " + unreachable.getMessage();
        }
    }
}
