package io.outboxcdc.cli.slot;

import io.outboxcdc.admin.internal.state.Gap;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.slot.Situation.Reader;
import io.outboxcdc.cli.tables.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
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
        Redelivery.Result run() throws SQLException;
    }

    static void refuse(String slot, List<String> problems) {
        if (!problems.isEmpty()) {
            throw new CommandFailure("Slot " + slot + " is unchanged:\n  " + String.join("\n  ", problems));
        }
    }

    static void awaitOpenTransactions(Connection connection, String slot, Consumer<String> progress)
            throws SQLException, InterruptedException {
        List<String> open = OpenTransactions.await(
                connection,
                OPEN_TRANSACTIONS,
                names -> progress.accept("Waiting for open transactions to end: " + String.join(", ", names) + "."));
        if (!open.isEmpty()) {
            refuse(
                    slot,
                    List.of("a new slot must wait for transactions that have been open for over "
                            + OPEN_TRANSACTIONS.toMinutes() + " minutes: " + String.join(", ", open)
                            + ". End them and retry."));
        }
    }

    void apply(Deed deed, Situation found, Loss loss, Optional<Replay> replay) throws SQLException {
        // Minutes may have passed since the first check.
        Situation now = database.read(connector.get());
        refuse(slot, Guards.problems(slot, now, deed, loss));
        database.log(deed, found, loss);
        if (replay.isEmpty()) {
            database.perform(deed, now, loss);
            return;
        }
        report.replaces();
        try {
            database.perform(deed, now, loss);
            Redelivery.Result result = replay.get().run();
            database.register(found.publication().orElseThrow());
            report.progress(SlotReport.replayed(result));
        } catch (SQLException e) {
            throw incomplete(slot, e, connector);
        }
        checkOffset();
    }

    static CommandFailure incomplete(String slot, SQLException cause, Supplier<Optional<Reader>> connector) {
        return new CommandFailure(
                "The recovery of slot " + slot + " is incomplete: " + Sql.firstLine(cause) + resumed(connector)
                        + "\nThe events are still in the outbox. Keep the connector stopped and rerun the command.",
                cause);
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

    private static String resumed(Supplier<Optional<Reader>> connector) {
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
