package io.outboxcdc.cli.slot;

import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.tables.OutboxTables;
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

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What every command about a slot asks for, and the one way in which all of them go: look, say, refuse or do. */
final class SlotArguments {

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Parameters(index = "0", paramLabel = "SLOT", description = "Name of the replication slot.")
    private String slot = "";

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

    @Mixin
    private ConnectorArgument connector = new ConnectorArgument();

    @Option(
            names = "--without-connector",
            description = "Instead of --connect-url: no connector reads this slot, or will again.")
    private boolean withoutConnector;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "With --without-connector: the slot's outbox table (default: public.outbox).")
    private List<String> tableNames = new ArrayList<>();

    @Option(names = "--accept-loss", description = "Proceed even if events are lost or cannot be counted.")
    private boolean acceptLoss;

    @Option(names = "--confirm", paramLabel = "SLOT", description = "Apply the change. Repeat the slot's name.")
    private @Nullable String confirm;

    @Option(
            names = "--server",
            paramLabel = "ID",
            description =
                    "Required with --confirm: the system identifier that the dry run prints. Guards against the wrong server.")
    private @Nullable String server;

    /** Prepares to read the topics of these tables. */
    interface Kafka {
        Arrivals arrivals(OutboxTables tables, Connection connection) throws SQLException;
    }

    /** For a deed that sends nothing again. */
    int run(Function<Situation, Deed> wanted) throws InterruptedException {
        return run(wanted, Optional.empty(), Duration.ZERO);
    }

    /**
     * Looks, says what would be lost, and does it when that is confirmed and nothing speaks against it.
     *
     * @param wanted what is asked for, from what was found
     * @param arrivals what need not be sent again; empty where Kafka is not asked
     * @return the exit code
     */
    int run(Function<Situation, Deed> wanted, Optional<Kafka> arrivals, Duration maxWritePause)
            throws InterruptedException {
        checkConfirmation();
        PostgresAddress address = database.address();
        Optional<Situation.Reader> reader = reader();
        OutboxTables tables = new OutboxTables(
                reader.map(each -> connector.get().pipeline())
                        .filter(pipeline -> !pipeline.routers().isEmpty()),
                tableNames);
        try (Connection connection = address.connect()) {
            SlotDatabase slotDatabase = new SlotDatabase(
                    connection,
                    slot,
                    tableNames.isEmpty()
                            ? tables.routed(connection)
                            : tables.selected(connection).stream()
                                    .map(MappedTable::id)
                                    .toList());
            Situation found = slotDatabase.read(reader);
            Deed deed = wanted.apply(found);
            Loss loss = new LossReading(connection, slot).of(found, deed);
            SlotReport report = new SlotReport(spec().commandLine().getOut(), slot);
            report.found(address, found);
            report.cost(deed, found, loss);
            refuse(found, deed, loss);

            Optional<SlotChange.Replay> replay = Optional.empty();
            boolean refuses = false;
            if (deed instanceof Deed.Recreate recreate
                    && recreate.sendAgainSince().isPresent()) {
                Instant since = recreate.sendAgainSince().get();
                Redelivery redelivery =
                        new Redelivery(connection, slot, found.server().oldestOpen(), tables, maxWritePause);
                Optional<List<String>> topics = arrivals.isEmpty()
                        ? Optional.empty()
                        : Optional.of(redelivery.leaveOut(arrivals.get().arrivals(tables, connection), since));
                Redelivery.Rehearsal rehearsal = redelivery.rehearse(since);
                report.sendsAgain(rehearsal, topics, maxWritePause);
                tables.connector().filter(Pipeline::takesSnapshot).ifPresent(pipeline -> report.warn(Guards.SNAPSHOT));
                refuses = !rehearsal.refused().isEmpty();
                replay = Optional.of(
                        () -> redelivery.perform(since, found.publication().orElseThrow(), address, report::progress));
            }
            if (confirm == null) {
                report.dryRun(deed, found, !loss.isNone() || refuses);
                return 0;
            }
            if (refuses && !acceptLoss) {
                throw new CommandFailure(
                        "Slot " + slot
                                + " is unchanged: the outbox rejects the events listed above. Change its constraints, or pass --accept-loss.");
            }
            SlotChange change = new SlotChange(slot, slotDatabase, this::reader, report);
            if (deed instanceof Deed.Recreate) {
                SlotChange.awaitOpenTransactions(connection, slot, report::progress);
            }
            change.apply(deed, found, loss, replay);
            report.done(deed, slotDatabase.read(reader), loss);
            return 0;
        } catch (CannotVerifyException e) {
            throw new CommandFailure(
                    "Slot " + slot + " is unchanged. " + e.getMessage()
                            + "\nWithout --bootstrap-servers and --kafka-config, events that Kafka already has are replayed too.",
                    e);
        } catch (SQLException e) {
            throw new CommandFailure(
                    "Slot " + slot + " in " + address + ": " + e.getMessage()
                            + (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())
                                    ? " Log in as outbox_cdc, or another role with REPLICATION."
                                    : ""),
                    e);
        }
    }

    private Optional<Situation.Reader> reader() {
        if (withoutConnector
                ? spec().commandLine().getParseResult().hasMatchedOption("--connect-url")
                : !connector.isGiven()) {
            throw UsageError.of(
                    command,
                    "pass either --connect-url, to check the connector and its offset, or --without-connector.");
        }
        if (!withoutConnector && !tableNames.isEmpty()) {
            throw UsageError.of(
                    command, "--table requires --without-connector. Otherwise the connector names the tables.");
        }
        return withoutConnector ? Optional.empty() : Optional.of(connector.get().read());
    }

    private void refuse(Situation found, Deed deed, Loss loss) {
        SlotChange.refuse(slot, Guards.problems(slot, found, deed, loss));
        if (confirm == null) {
            return;
        }
        if (!found.server().identifier().equals(server)) {
            throw new CommandFailure("Slot " + slot + " is unchanged: this is server "
                    + found.server().identifier() + ", not " + server + ". Run it without --confirm first.");
        }
        if (!loss.isNone() && !acceptLoss) {
            throw new CommandFailure(
                    "Slot " + slot + " is unchanged: " + loss + " would be lost. To proceed, pass --accept-loss.");
        }
    }

    private void checkConfirmation() {
        if (confirm != null && !confirm.equals(slot)) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--confirm is '" + confirm + "', and the slot is '" + slot + "'. Nothing was changed.");
        }
        if (confirm != null && server == null) {
            throw new ParameterException(
                    spec().commandLine(), "--confirm requires --server. Run without --confirm to get its value.");
        }
    }

    private CommandSpec spec() {
        if (command == null) {
            throw new IllegalStateException("Used outside of a command line.");
        }
        return command;
    }
}
