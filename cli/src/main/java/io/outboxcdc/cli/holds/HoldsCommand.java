package io.outboxcdc.cli.holds;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.arguments.OutboxArguments;
import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.ListLimit;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.schema.HoldInstallation;
import io.outboxcdc.operations.schema.SchemaUpgrade;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.MissingGrant;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The commands for held aggregates. */
@Command(
        name = "holds",
        description = "Lists the aggregates whose events wait for a dead letter, and installs their tables.",
        subcommands = {HoldsCommand.ListHoldsCommand.class, HoldsCommand.InstallHoldsCommand.class})
public final class HoldsCommand {

    /** Lists held aggregates. */
    @Command(
            name = "list",
            description =
                    "Lists held aggregates, oldest first, with the dead letter that holds each and its waiting events. Shows no payload.",
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {"0:none is held", "1:could not check", "2:invalid arguments", "3:some are held"})
    static final class ListHoldsCommand extends DatabaseCommand {
        private static final int EVENTS_EACH = 3;

        @Parameters(
                arity = "0..1",
                paramLabel = "AGGREGATE_ID",
                description = "Only this aggregate, with up to --limit events instead of " + EVENTS_EACH + ".")
        private @Nullable String id;

        @Mixin
        private OutboxArguments pipeline = new OutboxArguments(Access.READ);

        @Mixin
        private ListLimit limit = new ListLimit();

        @Override
        public Integer call() {
            DatabaseAddress address = database.address();
            OutboxTables outbox = pipeline.read();
            try (Connection connection = address.connect()) {
                List<TableName> tables = MappedTable.ids(outbox.selected(connection));
                HoldTables holds = HoldTables.of(connection, tables, true);
                List<String> slots = pipeline.slots(outbox);
                List<HoldTables.Held> held = id == null
                        ? holds.list(connection, slots, Optional.empty(), EVENTS_EACH, limit.value(), 0)
                        : holds.list(connection, slots, Optional.of(id), limit.value(), 1, 0);
                HeldCount count = id == null
                        ? holds.count(connection, slots)
                        : new HeldCount(
                                held.size(),
                                held.stream()
                                        .mapToLong(HoldTables.Held::waiting)
                                        .sum());
                output.show("aggregates", held, held.stream().flatMap(ListHoldsCommand::lines));
                output.put("held_aggregates", count.aggregates());
                output.put("held_events", count.events());
                output.advise(count.describe()
                        + (count.aggregates() == 0
                                ? "."
                                : ". To release one, redrive or discard its dead letter: outboxctl deadletters list"));
                return count.aggregates() == 0 ? output.finish("clean", 0) : output.finish("held", 3);
            } catch (SQLException e) {
                throw new CommandFailure(
                        "Database " + address + ": " + SqlErrors.firstLine(e) + "." + MissingGrant.of(address, e, true),
                        e);
            }
        }

        private static Stream<String> lines(HoldTables.Held held) {
            String waiting = Words.count(held.waiting(), "waiting event");
            List<String> lines = new ArrayList<>();
            lines.add("%s %s: held since %s by dead letter %s (%s), with %s"
                    .formatted(held.type(), held.id(), held.since(), held.letter(), held.reason(), waiting)
                    .strip());
            held.events().forEach(event -> lines.add("  " + event));
            if (held.waiting() > held.events().size()) {
                lines.add("  and " + (held.waiting() - held.events().size()) + " more");
            }
            return lines.stream();
        }
    }

    /** Installs the hold tables for a connector's outbox. */
    @Command(
            name = "install",
            description =
                    "Installs the hold tables beside your own outbox table, grants them to the connector's login, and restarts an OutboxConnector. Safe to rerun.")
    static final class InstallHoldsCommand extends DatabaseCommand {

        private static final Duration WAIT = Duration.ofMinutes(5);

        @Mixin
        private PipelineArguments pipeline = new PipelineArguments(Access.CHANGE);

        @Option(names = "--login", paramLabel = "ROLE", description = "The connector's login (default: database.user).")
        private @Nullable String login;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "Begins the names of the roles (default: as installed, or holds_ and the slot's name).")
        private @Nullable String name;

        @Override
        public Integer call() throws InterruptedException {
            DatabaseAddress address = database.address();
            Pipeline connector = pipeline.read()
                    .orElseThrow(() -> new UsageError("Name the connector with --connector or --connector-config."));
            String role = Optional.ofNullable(login)
                    .or(connector::role)
                    .orElseThrow(() -> new UsageError("The connector does not spell out database.user. Pass --login."));
            HoldInstallation.requireHolding(connector);
            OutboxTables outbox = OutboxTables.of(Optional.of(connector));
            try (Connection connection = address.connect()) {
                SchemaUpgrade upgrade = new SchemaUpgrade(connection, WAIT, output::say);
                upgrade.lock();
                TableName table = HoldInstallation.choose(connection, MappedTable.ids(outbox.selected(connection)));
                HoldInstallation.plan(connection, table, outbox.slot(), role, Optional.ofNullable(name))
                        .apply(upgrade);
                output.put("table", table.unquoted());
                output.say("The hold tables of " + table.unquoted() + " are installed.");
            } catch (IllegalArgumentException e) {
                throw new UsageError(String.valueOf(e.getMessage()));
            } catch (SQLException e) {
                throw new OperationException(address, e, "Log in as a role that may create and grant roles.");
            }
            // A task looks for the tables only when it starts.
            if (connector.usesOutboxConnector()) {
                List<String> restarted = pipeline.restart();
                output.say(
                        restarted.isEmpty()
                                ? "If the connector is running, restart its task."
                                : "Restarted " + String.join(", ", restarted) + ".");
            } else {
                output.say("Nothing is held until you set connector.class=io.outboxcdc.router.OutboxConnector.");
            }
            return output.finish("installed", 0);
        }
    }
}
