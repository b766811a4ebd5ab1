package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.arguments.ConnectorArgument;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.ReorderingOption;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.delivery.verify.CannotVerifyException;
import io.outboxcdc.operations.recovery.SlotChange;
import io.outboxcdc.operations.recovery.selection.RecoveryKafka;
import io.outboxcdc.operations.schema.RepairVersions;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotPreconditions;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The options and the confirmation flow that advance, drop and recreate share. */
final class SlotArguments {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "SLOT", description = "Name of the replication slot.")
    private String slot = "";

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

    @Mixin
    private ConnectorArgument connector = new ConnectorArgument(Access.CHANGE);

    @Mixin
    private CommandOutput output = new CommandOutput();

    @Option(
            names = "--without-connector",
            description =
                    "Instead of --connect-url: no Kafka Connect connector reads this slot, or will again. With Debezium Server, stop it and delete its offset first.")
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

    /** Runs an operation that has no replay. */
    int run(Function<SlotContext, SlotOperation> request) throws InterruptedException {
        return run(request, Optional.empty(), Duration.ZERO, new ReorderingOption());
    }

    /** Prints the plan, applies it if confirmed, and returns the exit code. */
    int run(
            Function<SlotContext, SlotOperation> request,
            Optional<Function<OutboxTables, RecoveryKafka>> kafka,
            Duration maxWritePause,
            ReorderingOption reordering)
            throws InterruptedException {
        checkConfirmation();
        DatabaseAddress address = database.address();
        Optional<ConnectorFacts> reader = reader();
        OutboxTables tables = new OutboxTables(
                reader.map(each -> connector.slotReader().pipeline())
                        .filter(pipeline -> !pipeline.routers().isEmpty()),
                tableNames);
        Optional<RecoveryKafka> topics = kafka.map(each -> each.apply(tables));
        reader.ifPresent(found -> connector
                .client()
                .config(found.name())
                .ifPresent(settings -> connector.requireOwn(found.name(), settings)));
        AddressCheck.refuse(
                topics.flatMap(given -> new AddressCheck(address).ofKafka(tables, List.of(slot), given.client())));
        try (Connection connection = address.connectWithOwnSession()) {
            SlotChange change = new SlotChange(connection, address, slot, tables, this::reader);
            SlotChange.Plan plan = change.plan(reader, request);
            SlotReport report = new SlotReport(output.text(), slot, reader.isEmpty() && change.usesDebeziumServer());
            output.put("slot", slot);
            output.put("server", plan.found().server().identifier());
            output.put("lossless", plan.loss().isNone());
            output.put("loss", plan.loss().toString());
            report.found(address, plan.found());
            report.cost(plan.operation(), plan.found(), plan.loss());
            SlotChange.refuse(slot, plan.blockers());
            requireConsent(plan.found(), plan.loss());
            Optional<SlotChange.PlannedReplay> replay = Optional.empty();
            if (plan.operation() instanceof SlotOperation.Recreate recreate
                    && recreate.replaySince().isPresent()) {
                // The other operations free WAL in an emergency, so they work with any version.
                new RepairVersions(connection, tables, reader.map(found -> connector.client())).require();

                replay = Optional.of(
                        change.planReplay(plan, recreate.replaySince().get(), topics, maxWritePause));
                report.replay(replay.get().rehearsal(), replay.get().topics(), maxWritePause);
                tables.connector()
                        .filter(Pipeline::takesSnapshot)
                        .ifPresent(pipeline -> output.text().println("warning: " + SlotPreconditions.SNAPSHOT));
            }
            boolean refuses =
                    replay.isPresent() && !replay.get().rehearsal().refused().isEmpty();
            Optional<String> disorder =
                    replay.flatMap(planned -> planned.rehearsal().disorder());
            if (confirm == null) {
                report.dryRun(plan.operation(), plan.found(), !plan.loss().isNone() || refuses, disorder.isPresent());
                return output.finish("dry-run", 0);
            }
            reordering.require(disorder);
            if (refuses && !acceptLoss) {
                throw new CommandFailure(
                        "Slot " + slot
                                + " is unchanged: the outbox rejects the events listed above. Change its constraints, or pass --accept-loss.");
            }
            report.done(plan.operation(), change.apply(plan, replay, output.text()::println), plan.loss());
            return output.finish("done", 0);
        } catch (CannotVerifyException e) {
            throw new CommandFailure(
                    "Slot " + slot + " is unchanged. " + e.getMessage()
                            + "\nWithout --bootstrap-servers and --kafka-config, events that Kafka already has are replayed too.",
                    e);
        } catch (SQLException e) {
            throw new CommandFailure(
                    "Slot " + slot + " in " + address + ": " + e.getMessage()
                            + (SqlErrors.lacksPrivilege(e)
                                    ? " Log in as outbox_cdc, or another role with REPLICATION."
                                    : ""),
                    e);
        }
    }

    private Optional<ConnectorFacts> reader() {
        if (withoutConnector
                ? command.commandLine().getParseResult().hasMatchedOption("--connect-url")
                : !connector.isGiven()) {
            throw new UsageError(
                    "pass either --connect-url, to check the connector and its offset, or --without-connector.");
        }
        if (!withoutConnector && !tableNames.isEmpty()) {
            throw new UsageError("--table requires --without-connector. Otherwise the connector names the tables.");
        }
        return withoutConnector
                ? Optional.empty()
                : Optional.of(connector.slotReader().read());
    }

    private void requireConsent(SlotContext found, Loss loss) {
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
            throw new UsageError(
                    "--confirm is '" + confirm + "', and the slot is '" + slot + "'. Nothing was changed.");
        }
        if (confirm != null && server == null) {
            throw new UsageError("--confirm requires --server. Run without --confirm to get its value.");
        }
    }
}
