package io.outboxcdc.cli.deadletters;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.redrive.LetterRow;
import io.outboxcdc.operations.redrive.LetterSource;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Shows the newest letter of one event. */
@Command(
        name = "show",
        description = "Shows an event's newest dead letter: its state, the error and the row.",
        footer = {"Example:", "  outboxctl deadletters show 0@17 --payload"},
        exitCodeList = {"0:found", "1:could not check", "2:invalid arguments", "4:no such letter"})
final class ShowLetterCommand extends LetterCommand {

    @Parameters(paramLabel = "ID", description = "Event id, or position as PARTITION@OFFSET.")
    private String id = "";

    @Option(
            names = "--payload",
            description = "Show all columns. By default, only the id, aggregate and event type are shown.")
    private boolean payload;

    ShowLetterCommand() {
        super(Access.READ);
    }

    @Override
    void validate() {
        id = LetterSelection.normalized(id);
    }

    @Override
    int run(LetterSource source) throws SQLException {
        AtomicReference<DeadLetterReader.Entry> newest = new AtomicReference<>();
        source.scan(
                true,
                batch -> batch.stream()
                        .filter(entry -> id.equals(LetterSelection.normalized(
                                        entry.letter().id()))
                                || id.equals(entry.letter().position()))
                        .forEach(newest::set));
        DeadLetterReader.Entry entry = newest.get();
        if (entry == null) {
            output.say("There is no dead letter " + id + " " + source.scope() + ".");
            return output.finish("unknown", 4);
        }
        MappedTable table = source.tables().get(source.tableIds().indexOf(entry.outbox()));
        ObjectNode row = LetterRow.of(entry.letter(), table).values();
        if (!payload) {
            row.retain(Stream.of(ColumnRole.ID, ColumnRole.AGGREGATE_TYPE, ColumnRole.KEY, ColumnRole.EVENT_TYPE)
                    .flatMap(role -> table.find(role).stream())
                    .map(Column::name)
                    .toList());
        }
        LetterView letter = LetterView.of(entry);
        output.put("letter", letter);
        output.put("row", row);
        if (!output.isJson()) {
            output.say(letter.line());
            output.say(letter.message());
            row.properties()
                    .forEach(column -> output.say("  " + column.getKey() + ": "
                            + (column.getValue().isTextual() ? column.getValue().asText() : column.getValue())));
        }
        return output.finish(entry.state(), 0);
    }
}
