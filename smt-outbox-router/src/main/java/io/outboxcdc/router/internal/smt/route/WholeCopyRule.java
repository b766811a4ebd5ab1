package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;

import java.util.function.Supplier;

/**
 * An offset may pass an event only if a whole copy of it remains. A dead letter that omits a value or expires is none, so its
 * row must be recorded as kept. Otherwise the log has the last copy, and the task must fail before the offset releases it.
 */
public record WholeCopyRule(Settings settings) {

    private static final String ACCEPT = " If the event may be lost, or you keep its row yourself, set the router's "
            + RouterOption.ON_INCOMPLETE.key + " to " + Choice.OnIncomplete.SEND.text() + ".";

    private static final String DECODE =
            "Set include.unknown.datatypes=true, so that Debezium reads a dropped type as text.";

    /**
     * Returns only if the dead letter may be sent.
     *
     * @param keepRow tries to record the event's row as kept; called only if a redrive cannot do without the row
     */
    public void enforce(Verdict.DeadLetter verdict, DeadLetterRecord letter, Supplier<RowProtection> keepRow) {
        // A redrive cannot map the columns of an undecodable row, even if the dead letter has them all.
        if (letter.complete() && verdict.reason() != DeadLetterReason.COLUMN_UNDECODABLE) {
            return;
        }
        OutboxEvent event = verdict.event();
        if (event.isMessage()) {
            throw failure(verdict, RowProtection.NO_ROW.clause, completion(letter));
        }
        RowProtection row = keepRow.get();
        boolean wholeCopyRemains = letter.complete() || row == RowProtection.KEPT;
        if (!wholeCopyRemains && settings.onIncomplete() == Choice.OnIncomplete.FAIL) {
            String remedy = event.table().lacksValue(event.row()) ? DECODE : completion(letter);
            throw failure(verdict, row.clause, remedy + ACCEPT);
        }
    }

    /** Returns only if the dead letter may be sent to a topic that will delete it. */
    public void enforceOnExpiry(Verdict.DeadLetter verdict, String topic, Supplier<RowProtection> keepRow) {
        RowProtection row = verdict.event().isMessage() ? RowProtection.NO_ROW : keepRow.get();
        if (row != RowProtection.KEPT && settings.onIncomplete() == Choice.OnIncomplete.FAIL) {
            throw new ConnectException(TaskCode.DEAD_LETTERS_EXPIRE.message(DeadLetterRecord.problem(verdict)
                    + " Topic " + topic + " may not keep its dead letter, and " + row.clause
                    + ". A restart resumes at this event. Create or alter the topic with "
                    + "retention.ms=-1,retention.bytes=-1,cleanup.policy=delete, let the connector's login describe"
                    + " its configuration (DescribeConfigs), and restart the task." + ACCEPT));
        }
    }

    private String completion(DeadLetterRecord letter) {
        if (letter.masked()) {
            return "A later transform may mask values. If " + settings.deadLetterTopic()
                    + " may have them unmasked, set the router's " + RouterOption.UNMASKED.key + " to true.";
        }
        return "Raise max.message.bytes of the event's topic and of " + settings.deadLetterTopic()
                + ", the producer's max.request.size, and the router's " + RouterOption.MAX_BYTES.key
                + ". See docs/reference/connector-settings.md#size-limits.";
    }

    private static ConnectException failure(Verdict.DeadLetter verdict, String noOtherCopy, String remedy) {
        return new ConnectException(TaskCode.DEAD_LETTER_INCOMPLETE.message(DeadLetterRecord.problem(verdict)
                + " Its dead letter would omit a value, and " + noOtherCopy + ". A restart resumes at this event. "
                + remedy));
    }
}
