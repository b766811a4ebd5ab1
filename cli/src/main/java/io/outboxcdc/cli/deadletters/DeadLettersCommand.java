package io.outboxcdc.cli.deadletters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.ListLimit;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.redrive.Followers;
import io.outboxcdc.operations.redrive.LetterRow;
import io.outboxcdc.operations.redrive.LetterSource;
import io.outboxcdc.operations.redrive.StagedLetters;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Groups the commands for dead letters. */
@Command(
        name = "deadletters",
        aliases = "dead-letters",
        description = "Lists, redrives and discards the events that the router rejected.",
        subcommands = {
            DeadLettersCommand.ListLettersCommand.class,
            DeadLettersCommand.ShowLetterCommand.class,
            RedriveCommand.class,
            DeadLettersCommand.DiscardLettersCommand.class
        })
public final class DeadLettersCommand {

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
    static final class ListLettersCommand extends LetterCommand {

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
            long unresolved =
                    reasons.values().stream().mapToLong(Long::longValue).sum();
            output.put("unresolved", unresolved);
            output.put("reasons", reasons);
            Stream<String> headings = letters.isEmpty() ? Stream.empty() : Stream.of(LetterView.HEADINGS);
            output.show(
                    "letters", letters, Stream.concat(headings, letters.stream().map(LetterView::line)));
            limit.sayOmitted(output, letters.size(), matched.get());
            output.say("Unresolved dead letters " + source.scope() + ": " + unresolved);
            reasons.forEach((reason, count) -> output.say("  " + reason + ": " + count));
            if (unresolved > 0) {
                output.say(
                        "To publish one, run outboxctl deadletters redrive with its id. Correct a wrong column with --set.");
            }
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

    /** Shows the newest letter of one event. */
    @Command(
            name = "show",
            description = "Shows an event's newest dead letter: its state, the error and the row.",
            footer = {"Example:", "  outboxctl deadletters show 0@17 --payload"},
            exitCodeList = {"0:found", "1:could not check", "2:invalid arguments", "4:no such letter"})
    static final class ShowLetterCommand extends LetterCommand {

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
            output.show("letter", letter, Stream.of(letter.line(), letter.message()));
            output.show("row", row, row.propertyStream().map(ShowLetterCommand::line));
            return output.finish(entry.state(), 0);
        }

        private static String line(Map.Entry<String, JsonNode> column) {
            JsonNode value = column.getValue();
            return "  " + column.getKey() + ": " + (value.isTextual() ? value.asText() : value);
        }
    }

    /** A letter without its row, for text and JSON output. */
    record LetterView(
            String id,
            String state,
            String reason,
            String message,
            String table,
            String topic,
            String position,
            String timestamp) {

        private static final String COLUMNS = "%-10s %-24s  %-10s  %-20s %s";

        static final String HEADINGS = COLUMNS.formatted("POSITION", "TIME", "STATE", "REASON", "ID");

        static LetterView of(DeadLetterReader.Entry entry) {
            DeadLetter letter = entry.letter();
            return new LetterView(
                    letter.id(),
                    entry.state(),
                    letter.reason(),
                    letter.message(),
                    entry.outbox().unquoted(),
                    letter.record().topic(),
                    letter.position(),
                    Instant.ofEpochMilli(letter.record().timestamp()).toString());
        }

        String line() {
            return COLUMNS.formatted(position, timestamp, state, reason, id.isEmpty() ? "(no id)" : id);
        }
    }

    /** Resolves letters without publishing their events. */
    @Command(
            name = "discard",
            description = {
                "Marks dead letters as resolved without publishing their events. They can no longer be redriven.",
                "The rows and Kafka records stay. Needs the privileges of the outbox's owner."
            },
            footer = {"Example:", "  outboxctl deadletters discard --reason PAYLOAD_MISSING --yes"},
            exitCodeList = {
                "0:discarded, or nothing to do",
                "1:failed",
                "2:invalid arguments",
                "3:with --all or --reason, events are still held"
            })
    static final class DiscardLettersCommand extends LetterCommand {

        private static final Duration WAIT = Duration.ofSeconds(30);

        @Mixin
        private LetterSelection selection = new LetterSelection();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Option(names = "--all-pipelines", description = "Discard for every pipeline that reads this outbox.")
        private boolean allPipelines;

        DiscardLettersCommand() {
            super(Access.CHANGE);
        }

        @Override
        void validate() {
            selection.validate(true);
        }

        @Override
        int run(LetterSource source) throws SQLException, InterruptedException {
            StagedLetters letters = new StagedLetters(source);
            long selected = report(source, letters.planDiscard(selection::matches));
            output.put("discarded", 0);
            if (selected == 0) {
                return output.finish("nothing-to-do", 0);
            }
            if (!allPipelines) {
                letters.requireNoOtherPipeline();
            }
            Followers followers = Followers.of(source);
            if (selection.isOpenEnded() && followers.count() > 0) {
                output.say("Held after them: " + followers.count()
                        + ". Those that become dead letters of this selection are discarded too.");
            }
            if (!confirmation.proceeds()) {
                return output.finishDryRun(0);
            }
            letters.applyDiscard();
            long discarded = selected;
            Followers.Remaining remaining;
            do {
                output.put("discarded", discarded);
                output.say("Discarded: " + discarded);
                if (!selection.isOpenEnded()) {
                    return output.finish("discarded", 0);
                }
                remaining = followers.await(WAIT);
                selected = remaining.letters() > 0 ? followers.discardRejected(selection::matches, WAIT) : 0;
                discarded += selected;
            } while (selected > 0);
            reportStillHeld(remaining);
            return remaining.events() > 0 ? output.finish("incomplete", 3) : output.finish("discarded", 0);
        }
    }
}
