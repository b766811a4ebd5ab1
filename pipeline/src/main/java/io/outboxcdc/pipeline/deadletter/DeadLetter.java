package io.outboxcdc.pipeline.deadletter;

import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A record of a dead-letter topic. */
public record DeadLetter(ConsumerRecord<?, ?> record) {

    private static final Pattern REASON = Pattern.compile("[A-Z_]{1,64}");
    private static final Pattern ORIGIN = Pattern.compile(" in a logical message[,:]| of table (.+?)(?:, column |: )");
    private static final int ID_CHARACTERS_IN_MESSAGE = 64;

    /** Empty if the row had no id. */
    public String id() {
        return header("id").isBlank() ? "" : header("id");
    }

    /** The router's code, or {@code UNKNOWN} for a record from another producer. */
    public String reason() {
        String reason = header("outbox.error.reason");
        return REASON.matcher(reason).matches() ? reason : "UNKNOWN";
    }

    public String message() {
        return header("outbox.error.message");
    }

    /** {@code partition@offset}, which also names a letter without an id. */
    public String position() {
        return record.partition() + "@" + record.offset();
    }

    /** Identifies the letter. Redelivered copies of one insert share it; an event that is rejected again after a redrive gets a new one. */
    public UUID fingerprint() {
        String lsn = header("outbox.source.lsn");
        String source = lsn.isEmpty() || id().isEmpty()
                ? record.topic() + " " + position() + " " + record.timestamp()
                : lsn + " " + header("outbox.source.tx");
        return UUID.nameUUIDFromBytes(
                String.join("\n", source, table().orElse(""), id()).getBytes(UTF_8));
    }

    /**
     * Which of these outboxes the dead letter came from; empty if it is from another pipeline that shares the topic. A letter
     * that names no table belongs to the first outbox.
     */
    public Optional<TableName> outbox(List<TableName> outboxes) {
        Optional<String> named = table();
        return outboxes.stream()
                .filter(outbox -> named.map(name -> name.equals(outbox.unquoted()) || name.equals(outbox.table()))
                        .orElse(true))
                .findFirst();
    }

    /** The database that it came from. Empty if its publisher did not know the server. */
    Optional<String> origin() {
        return RecordText.header(record.headers(), LetterOrigin.HEADER);
    }

    /** Empty for a logical message. */
    Optional<String> table() {
        Optional<String> named = RecordText.header(record.headers(), "outbox.source.table");
        return named.isPresent() ? named.filter(name -> !name.isEmpty()) : tableInMessage();
    }

    /** Letters stored before 0.12.0 name their table only here. The search skips the event id, which can contain any text. */
    private Optional<String> tableInMessage() {
        String id = id();
        String prefix = reason() + ": row " + id.substring(0, Math.min(id.length(), ID_CHARACTERS_IN_MESSAGE));
        String message = message();
        Matcher origin = ORIGIN.matcher(message);
        return origin.find(message.startsWith(prefix) ? prefix.length() : 0)
                ? Optional.ofNullable(origin.group(1)).filter(name -> !name.equals("(unknown)"))
                : Optional.empty();
    }

    private String header(String name) {
        return RecordText.header(record.headers(), name).orElse("");
    }
}
