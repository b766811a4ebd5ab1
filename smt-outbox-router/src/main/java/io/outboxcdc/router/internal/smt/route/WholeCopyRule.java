package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;

import java.util.Optional;

/**
 * An offset may pass an event only if a whole copy of it remains. A dead letter that omits a value or expires is none, so its
 * row must be recorded as kept. Otherwise the log has the last copy, and the task must fail before the offset releases it.
 *
 * @param expiringTopic the topic of this dead letter, if it may delete it
 */
public record WholeCopyRule(
        Settings settings, Verdict.DeadLetter verdict, DeadLetterRecord letter, Optional<String> expiringTopic) {

    private static final String ACCEPT = " If the event may be lost, or you keep its row yourself, set the router's "
            + RouterOption.ON_INCOMPLETE.key + " to " + Choice.OnIncomplete.SEND.text() + ".";

    private static final String DECODE =
            "Set include.unknown.datatypes=true, so that Debezium reads a dropped type as text.";

    /** Whether a redrive may be unable to do without the event's row. */
    public boolean needsRow() {
        return !verdict.event().isMessage() && (!canRebuildRow() || expiringTopic.isPresent());
    }

    /** Returns only if the dead letter may be sent. {@code protection} matters only if it {@link #needsRow}. */
    public void enforce(RowProtection protection) {
        OutboxEvent event = verdict.event();
        if (event.isMessage() && !canRebuildRow()) {
            throw incomplete(RowProtection.NO_ROW, completion());
        }
        RowProtection row = event.isMessage() ? RowProtection.NO_ROW : protection;
        if (row == RowProtection.KEPT || settings.onIncomplete() != Choice.OnIncomplete.FAIL) {
            return;
        }
        if (!letter.complete()) {
            throw incomplete(row, (event.table().lacksValue(event.row()) ? DECODE : completion()) + ACCEPT);
        }
        if (expiringTopic.isPresent()) {
            throw new ConnectException(TaskCode.DEAD_LETTERS_EXPIRE.message(DeadLetterRecord.problem(verdict)
                    + " Topic " + expiringTopic.get() + " may not keep its dead letter, and " + row.clause
                    + ". A restart resumes at this event. Create or alter the topic with "
                    + "retention.ms=-1,retention.bytes=-1,cleanup.policy=delete, let the connector's login describe"
                    + " its configuration (DescribeConfigs), and restart the task." + ACCEPT));
        }
    }

    /** A redrive cannot map the columns of an undecodable row, even if the dead letter has them all. */
    private boolean canRebuildRow() {
        return letter.complete() && verdict.reason() != DeadLetterReason.COLUMN_UNDECODABLE;
    }

    private String completion() {
        if (letter.masked()) {
            return "A later transform may mask values. If " + settings.deadLetterTopic()
                    + " may have them unmasked, set the router's " + RouterOption.UNMASKED.key + " to true.";
        }
        return "Raise max.message.bytes of the event's topic and of " + settings.deadLetterTopic()
                + ", the producer's max.request.size, and the router's " + RouterOption.MAX_BYTES.key
                + ". See docs/reference/connector-settings.md#size-limits.";
    }

    private ConnectException incomplete(RowProtection row, String remedy) {
        return new ConnectException(TaskCode.DEAD_LETTER_INCOMPLETE.message(DeadLetterRecord.problem(verdict)
                + " Its dead letter would omit a value, and " + row.clause + ". A restart resumes at this event. "
                + remedy));
    }
}
