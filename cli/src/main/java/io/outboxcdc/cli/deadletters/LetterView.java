package io.outboxcdc.cli.deadletters;

import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;

import java.time.Instant;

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
