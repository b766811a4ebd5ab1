package io.outboxcdc.cli.holds;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.arguments.OutboxArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.ListLimit;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.MissingGrant;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Lists held aggregates. */
@Command(
        name = "list",
        description =
                "Lists held aggregates, oldest first, with the dead letter that holds each and its waiting events. Shows no payload.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:none is held", "1:could not check", "2:invalid arguments", "3:some are held"})
final class ListHoldsCommand extends DatabaseCommand {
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
                            held.stream().mapToLong(HoldTables.Held::waiting).sum());
            output.put("aggregates", held);
            output.put("held_aggregates", count.aggregates());
            output.put("held_events", count.events());
            if (!output.isJson()) {
                held.forEach(this::print);
            }
            output.advise(count.describe()
                    + (count.aggregates() == 0
                            ? "."
                            : ". To release one, redrive or discard its dead letter: outboxctl deadletters list"));
            return count.aggregates() == 0 ? output.finish("clean", 0) : output.finish("held", 3);
        } catch (SQLException e) {
            throw new CommandFailure(
                    "Database " + address + ": " + SqlErrors.firstLine(e) + "." + MissingGrant.of(address, e, true), e);
        }
    }

    private void print(HoldTables.Held held) {
        output.say("%s %s: held since %s by dead letter %s (%s), with %s"
                .formatted(
                        held.type(),
                        held.id(),
                        held.since(),
                        held.letter(),
                        held.reason(),
                        Words.count(held.waiting(), "waiting event"))
                .strip());
        held.events().forEach(event -> output.say("  " + event));
        if (held.waiting() > held.events().size()) {
            output.say("  and " + (held.waiting() - held.events().size()) + " more");
        }
    }
}
