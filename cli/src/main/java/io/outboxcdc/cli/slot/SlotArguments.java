package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.verify.Arrivals;
import io.outboxcdc.cli.verify.CannotVerifyException;
import io.outboxcdc.stack.PostgresAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What every command about a slot asks for, and the one way in which all of them go: look, say, refuse or do. */
final class SlotArguments {

    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final Duration OPEN_TRANSACTIONS = Duration.ofMinutes(5);

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Parameters(index = "0", paramLabel = "SLOT", description = "The slot's name.")
    private String slot = "";

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

    @Mixin
    private ConnectorArgument connector = new ConnectorArgument();

    @Option(names = "--accept-loss", description = "Do it although events are lost by it, or nobody can count them.")
    private boolean acceptLoss;

    @Option(names = "--confirm", paramLabel = "SLOT", description = "Do it. Repeat the slot's name.")
    private @Nullable String confirm;

    @Option(
            names = "--server",
            paramLabel = "ID",
            description = "Needed with --confirm: the server's identifier, as the run without --confirm has said it. On"
                    + " another server nothing is done.")
    private @Nullable String server;

    /** For a deed that sends nothing again. */
    int run(Function<Situation, Deed> wanted) throws InterruptedException {
        return run(wanted, Optional.empty());
    }

    /**
     * Looks, says what would be lost, and does it when that is confirmed and nothing speaks against it.
     *
     * @param wanted what is asked for, from what was found
     * @param arrivals what need not be sent again; empty where Kafka is not asked
     * @return the exit code
     */
    int run(Function<Situation, Deed> wanted, Optional<Arrivals> arrivals) throws InterruptedException {
        checkConfirmation();
        PrintWriter out = spec().commandLine().getOut();
        PostgresAddress address = database.address();
        Optional<Situation.Reader> reader = connector.read();
        try (Connection connection = address.connect()) {
            SlotDatabase slotDatabase = new SlotDatabase(connection, slot);
            Situation found = slotDatabase.read(reader);
            Deed deed = wanted.apply(found);
            Loss loss = new LossReading(connection, slot).of(found, deed);
            SlotReport report = new SlotReport(out, slot);
            report.found(address, found);
            report.cost(deed, found, loss);
            refuse(found, deed, loss);
            Redelivery redelivery =
                    new Redelivery(connection, slot, found.server().oldestOpen());
            Optional<Instant> again =
                    deed instanceof Deed.Recreate recreate ? recreate.sendAgainSince() : Optional.empty();
            boolean refuses = false;
            if (again.isPresent()) {
                Optional<List<String>> topics = leaveOut(redelivery, arrivals, again.get());
                Redelivery.Rehearsal rehearsal = redelivery.rehearse(again.get());
                report.sendsAgain(rehearsal, topics);
                refuses = !rehearsal.refused().isEmpty();
            }
            if (confirm == null) {
                report.dryRun(spec(), deed, found, !loss.isNone() || refuses);
                return 0;
            }
            if (refuses && !acceptLoss) {
                throw new CommandFailure(
                        "Slot " + slot + " is left as it is: the outbox refuses the events named above, and"
                                + " they would not be sent again. Change its rules, or give --accept-loss.");
            }
            if (deed instanceof Deed.Recreate) {
                awaitOpenTransactions(connection, report);
                // Minutes may have passed, in which somebody has started the connector.
                refuse(slotDatabase.read(connector.read()), deed, loss);
            }
            slotDatabase.log(deed, found, loss);
            if (again.isPresent()) {
                report.replaces();
            }
            slotDatabase.perform(deed, found, loss);
            if (again.isPresent()) {
                String publication = found.publication().orElseThrow();
                report.sentAgain(sendAgain(redelivery, again.get(), publication, address));
            }
            report.done(deed, slotDatabase.read(reader), loss);
            return 0;
        } catch (SQLException e) {
            throw new CommandFailure(
                    "Slot " + slot + " in " + address + ": " + e.getMessage()
                            + (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())
                                    ? " Log in as outbox_cdc, or another role with REPLICATION."
                                    : ""),
                    e);
        }
    }

    private Optional<List<String>> leaveOut(Redelivery redelivery, Optional<Arrivals> arrivals, Instant since)
            throws SQLException, InterruptedException {
        try {
            return arrivals.isEmpty() ? Optional.empty() : Optional.of(redelivery.leaveOut(arrivals.get(), since));
        } catch (CannotVerifyException e) {
            throw new CommandFailure(
                    "Slot " + slot + " is left as it is. " + e.getMessage()
                            + "\nWithout --bootstrap-servers and --kafka-config all events since then are sent again, also those that Kafka has.",
                    e);
        }
    }

    private void awaitOpenTransactions(Connection connection, SlotReport report)
            throws SQLException, InterruptedException {
        List<String> open = OpenTransactions.await(connection, OPEN_TRANSACTIONS, report::waitsFor);
        if (!open.isEmpty()) {
            throw new CommandFailure(
                    "Slot " + slot + " is left as it is: a new one would have to wait for transactions that are open"
                            + " for more than " + OPEN_TRANSACTIONS.toMinutes() + " minutes: " + String.join(", ", open)
                            + ". End them, or run this again when they have ended.");
        }
    }

    private long sendAgain(Redelivery redelivery, Instant since, String publication, PostgresAddress address) {
        try (Connection other = address.connect()) {
            return redelivery.perform(since, publication, other);
        } catch (SQLException e) {
            throw new CommandFailure(
                    "Slot " + slot + " was made anew, and then no event could be sent again: " + e.getMessage()
                            + "\nWhat the former slot had not delivered is in the outbox alone. Leave the connector stopped, and run the"
                            + " same command again.",
                    e);
        }
    }

    private void refuse(Situation found, Deed deed, Loss loss) {
        List<String> problems = Guards.problems(slot, found, deed, loss);
        if (!problems.isEmpty()) {
            throw new CommandFailure("Slot " + slot + " is left as it is:\n  " + String.join("\n  ", problems));
        }
        if (confirm == null) {
            return;
        }
        if (!found.server().identifier().equals(server)) {
            throw new CommandFailure("Slot " + slot + " is left as it is: this is server "
                    + found.server().identifier() + ", not " + server + ". Run it without --confirm first.");
        }
        if (!loss.isNone() && !acceptLoss) {
            throw new CommandFailure("Slot " + slot + " is left as it is: " + loss
                    + " would be lost. If that is meant, give" + " --accept-loss.");
        }
    }

    private void checkConfirmation() {
        if (confirm != null && !confirm.equals(slot)) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--confirm is '" + confirm + "', and the slot is '" + slot + "'. Nothing is done.");
        }
        if (confirm != null && server == null) {
            throw new ParameterException(
                    spec().commandLine(), "--confirm needs --server, as the run without --confirm says it.");
        }
    }

    private CommandSpec spec() {
        if (command == null) {
            throw new IllegalStateException("Used outside of a command line.");
        }
        return command;
    }
}
