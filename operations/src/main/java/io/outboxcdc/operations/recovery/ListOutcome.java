package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.verify.VerifyResult;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.util.Optional;

/**
 * How much of a recovery list Kafka has acknowledged, according to the connector's stored offset.
 *
 * @param gone the rows that were deleted or moved before the task read them
 */
public record ListOutcome(long listed, long delivered, long gone) {

    /** The task keeps a list's position in its offset while the list is unfinished, or had rows that were gone. */
    static ListOutcome of(Optional<ListPosition> offset, long listed) {
        return offset.map(position -> new ListOutcome(position.events(), position.delivered(), position.gone()))
                .orElse(new ListOutcome(listed, listed, 0));
    }

    /** Completes a verification, which cannot see a deleted row. It does see a moved one, so the counts are not added. */
    public VerifyResult addTo(VerifyResult result) {
        return result.withAtLeast(Kind.LOST, gone).withAtLeast(Kind.ON_THE_WAY, listed - delivered - gone);
    }

    public String summary() {
        String replayed =
                "Replayed " + (delivered == listed ? "" : delivered + " of ") + Words.count(listed, "event") + ".";
        return gone == 0 ? replayed : replayed + " " + describeGone(gone);
    }

    public static String describeGone(long rows) {
        return "[LISTED_ROWS_GONE] " + Words.count(rows, "row was", "rows were")
                + " deleted or moved before the connector could read them. See docs/how-to/recover-and-fail-over.md#your-own-table.";
    }
}
