package io.outboxcdc.cli.deadletters;

import io.outboxcdc.cli.console.ListLimit;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.redrive.LetterSource;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts letters by reason and lists the oldest. */
@Command(
        name = "list",
        description = "Lists unresolved dead letters, oldest first, and counts them by reason. Shows no payload.",
        footer = {"Example:", "  outboxctl deadletters list --reason TYPE_NOT_ALLOWED"},
        exitCodeList = {
            "0:none is unresolved",
            "1:could not check",
            "2:invalid arguments",
            "3:some are unresolved",
            "4:none found, but a transform may send them elsewhere"
        })
final class ListLettersCommand extends LetterCommand {

    @Mixin
    private LetterSelection selection = new LetterSelection();

    @Mixin
    private ListLimit limit = new ListLimit();

    @Option(names = "--include-resolved", description = "Also list redriven and discarded letters.")
    private boolean includeResolved;

    ListLettersCommand() {
        super(Access.READ);
    }

    @Override
    void validate() {
        selection.validate(false);
    }

    @Override
    List<MappedTable> tables(OutboxTables outbox, Connection connection) throws SQLException {
        return outbox.selectedIfAny(connection);
    }

    @Override
    int run(LetterSource source) throws SQLException {
        List<LetterView> letters = new ArrayList<>();
        Map<String, Long> reasons = new TreeMap<>();
        AtomicLong matched = new AtomicLong();
        List<String> otherTables = source.scan(includeResolved, batch -> {
            for (DeadLetterReader.Entry entry : batch) {
                if (selection.matches(entry.letter())) {
                    if (entry.unresolved()) {
                        reasons.merge(entry.letter().reason(), 1L, Long::sum);
                    }
                    if (matched.incrementAndGet() <= limit.value()) {
                        letters.add(LetterView.of(entry));
                    }
                }
            }
        });
        long unresolved = reasons.values().stream().mapToLong(Long::longValue).sum();
        output.put("unresolved", unresolved);
        output.put("reasons", reasons);
        output.put("letters", letters);
        if (!letters.isEmpty() && !output.isJson()) {
            output.say(LetterView.HEADINGS);
        }
        limit.print(output, letters.stream().map(LetterView::line).toList(), matched.get());

        output.say("Unresolved dead letters " + source.scope() + ": " + unresolved);
        reasons.forEach((reason, count) -> output.say("  " + reason + ": " + count));
        output.put("other_tables", otherTables);
        if (!otherTables.isEmpty()) {
            output.say("Skipped the letters of other tables: " + String.join(", ", otherTables) + ".");
        }
        Optional<String> doubt = doubt(source.outbox(), source.kafka().topics());
        doubt.ifPresent(reason -> output.say("There may be other dead letters: " + reason + "."));
        if (unresolved == 0 && doubt.isPresent()) {
            return output.finish("undecided", 4);
        }
        return unresolved == 0 ? output.finish("clean", 0) : output.finish("unresolved", 3);
    }
}
