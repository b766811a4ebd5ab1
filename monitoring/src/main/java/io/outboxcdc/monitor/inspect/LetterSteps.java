package io.outboxcdc.monitor.inspect;

import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.internal.task.ShellCommand;
import org.apache.kafka.common.header.Headers;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What resolves a dead letter, for each reason. {@code columns} are those of the pipeline's outboxes. */
record LetterSteps(CommandHints hints, List<Router> routers, List<String> columns) {

    /**
     * The page appends {@code --set COLUMN=VALUE} to the command, once the operator has entered the value.
     *
     * @param column the one to correct; empty if the command is complete
     * @param otherwise what makes the command work without a correction; empty if nothing does
     */
    record Step(String advice, String command, String column, String example, String otherwise) {

        Step(String advice, String command) {
            this(advice, command, "", "", "");
        }
    }

    Step of(DeadLetter letter) {
        Headers headers = letter.record().headers();
        // A logical message has no row to reinsert.
        boolean rebuild = RecordText.header(headers, "outbox.source.table").equals(Optional.of(""));
        String named = isPlain(letter.id()) ? letter.id() : letter.position();
        return of(letter.reason(), named, rebuild, RecordText.header(headers, "outbox.error.column"));
    }

    Step of(HoldTables.Held held) {
        return isPlain(held.letter())
                ? of(held.reason(), held.letter(), false, Optional.empty())
                : new Step(
                        "Resolve its dead letter by the position that this command lists.",
                        hints.complete("outboxctl deadletters list"));
    }

    private Step of(String reason, String letter, boolean rebuild, Optional<String> blamed) {
        String redrive = command("redrive", letter) + (rebuild ? " --rebuild" : "");
        Function<ColumnRole, Optional<String>> of = role -> routers.stream()
                .flatMap(router -> router.column(role, columns).stream())
                .findFirst()
                .or(() -> blamed);
        Repair type = new Repair(redrive, of.apply(ColumnRole.AGGREGATE_TYPE), "order");
        Repair payload = new Repair(redrive, of.apply(ColumnRole.PAYLOAD), "{\"id\": 42}");
        return switch (reason) {
            case "ID_MISSING" ->
                new Repair(redrive, of.apply(ColumnRole.ID), "").enter("an id that no other event has", "");
            case "TYPE_MISSING", "TOPIC_ILLEGAL" ->
                type.enter("an aggregate type of ASCII letters, digits, '.', '_' and '-'", "");
            case "TOPIC_COLLIDES" -> type.enter("the aggregate type as the existing topic spells it", "");
            case "TOPIC_RESERVED" -> type.enter("another aggregate type", "change dead.letter.topic");
            case "TYPE_NOT_ALLOWED" ->
                type.enter("an allowed aggregate type", "add the type to route.topic.allow.list");
            case "TYPE_NOT_MATCHED" ->
                type.enter("an aggregate type that matches route.topic.regex", "change that expression");
            case "TOO_MANY_TOPICS" ->
                type.enter("an aggregate type that has a topic", "create the topic or raise route.topic.max.count");
            case "KEY_MISSING" -> new Repair(redrive, of.apply(ColumnRole.KEY), "42").enter("the aggregate's id", "");
            case "PAYLOAD_MISSING" -> payload.enter("the event's payload", "set on.null.payload=publish");
            case "NOT_EXPRESSIBLE" ->
                payload.enter("a JSON payload that one schema can describe", "disable table.expand.json.payload");
            case "RECORD_TOO_LARGE" ->
                payload.enter("a smaller payload", "raise the limits of the router, the producer and the topic");
            case "HEADERS_NOT_JSON", "HEADERS_NOT_OBJECT", "HEADERS_UNSUPPORTED" ->
                new Repair(redrive, of.apply(ColumnRole.HEADERS), "{\"tenant\": \"a\"}")
                        .enter("the headers as a JSON object, or {} for none", "");
            case "PARTITION_INVALID" ->
                new Repair(redrive, blamed.or(this::partitionColumn), "0")
                        .enter("a partition of the topic", "add partitions and raise topic.partitions");
            case "CLOUDEVENT_INVALID" ->
                new Repair(redrive, blamed.or(() -> of.apply(ColumnRole.EVENT_TYPE)), "")
                        .enter("a value that CloudEvents allows", "");
            case "COLUMN_UNDECODABLE" -> new Step("A redrive reads the row again, with its current columns.", redrive);
            case "MESSAGE_INVALID", "MESSAGE_NOT_TRANSACTIONAL" ->
                new Step(
                        "If the message was an event, write it again with outbox_emit. Then discard the letter.",
                        command("discard", letter));
            default -> new Step("First fix what the letter reports, or the redrive makes another letter.", redrive);
        };
    }

    private record Repair(String redrive, Optional<String> column, String example) {

        Step enter(String what, String otherwise) {
            String advice = column.isPresent()
                    ? "To redrive it, enter " + what + "."
                    : "Add --set COLUMN=VALUE with " + what + ".";
            return new Step(
                    advice,
                    redrive,
                    column.orElse(""),
                    example,
                    otherwise.isEmpty() ? "" : "Or " + otherwise + ", and redrive it unchanged:");
        }
    }

    private Optional<String> partitionColumn() {
        return routers.stream()
                .flatMap(router -> router.placements().stream())
                .filter(placement -> placement.target().equals("partition"))
                .map(Router.Placement::column)
                .findFirst();
    }

    private String command(String verb, String letter) {
        // Both commands take the same options for the pipeline.
        return hints.complete("outboxctl deadletters redrive").replaceFirst("redrive", verb) + " "
                + ShellCommand.quoted(letter);
    }

    /** False for an id that the command line would take for an option or a file, or that a terminal would act on. */
    private static boolean isPlain(String id) {
        return id.matches("[^-@\\p{C}]\\P{C}{0,199}");
    }
}
