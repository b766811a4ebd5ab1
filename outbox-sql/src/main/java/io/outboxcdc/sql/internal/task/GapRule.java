package io.outboxcdc.sql.internal.task;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Decides whether a connector's Kafka cluster has every event that its slot has passed. The task and the tools both apply it.
 *
 * @param slot the slot's confirmed position
 * @param offset the position of the connector's stored offset; 0 if it has none
 * @param slotMayLead whether the slot can pass the offset, or the receipt, without a fault
 */
public record GapRule(
        String connector, long slot, long offset, Optional<SlotRow> row, Kafka kafka, boolean slotMayLead) {

    /** Whether Kafka has the records that the receipt lists. */
    public enum Kafka {
        INTACT,
        /** Neither presence nor loss can be shown, for example because a topic was deleted. */
        UNPROVEN,
        /** Kafka has lost some of the records, or it is another cluster. */
        LOST;

        /** What the last task recorded about Kafka in the slot's receipt, for callers that do not query Kafka. */
        public static Kafka recordedIn(Optional<SlotRow> row) {
            return row.flatMap(SlotRow::receipt)
                    .map(receipt ->
                            !receipt.loss().isEmpty() ? LOST : receipt.cluster().isEmpty() ? UNPROVEN : INTACT)
                    .orElse(UNPROVEN);
        }
    }

    public enum Result {
        COVERED,
        /** The slot is past all evidence of delivery, which the connector's settings or an operator's command allow. */
        TRUSTED,
        GAP
    }

    /** Whether the operator told Debezium to follow the slot wherever it is. {@code settings} returns empty text for an unset option. */
    public static boolean trustsSlot(UnaryOperator<String> settings) {
        return Set.of("trust_slot", "trust_greater_lsn").contains(keyword(settings, "offset.mismatch.strategy"));
    }

    /** Whether the settings let the slot pass the offset. */
    public static boolean letsSlotLead(UnaryOperator<String> settings) {
        return trustsSlot(settings) || keyword(settings, "lsn.flush.mode").equals("connector_and_driver");
    }

    public Result result() {
        if (slot <= established()) {
            // Without an offset, reading starts at a slot that still holds whatever Kafka lost.
            return kafka == Kafka.LOST && offset != 0 ? Result.GAP : Result.COVERED;
        }
        if (kafka == Kafka.LOST) {
            return Result.GAP;
        }
        boolean allowed = offset != 0
                ? slotMayLead
                : row.filter(this::allowsStartWithoutOffset).isPresent();
        return allowed ? Result.TRUSTED : Result.GAP;
    }

    /** The position up to which the offset, the registration or the receipt shows delivery. */
    public long established() {
        // An unregistered slot without an offset is on its first start.
        long stored = offset != 0 ? offset : row.map(SlotRow::registered).orElse(slot);
        return Math.max(stored, receipt().map(Receipt::position).orElse(0L));
    }

    /**
     * The receipt, if it can stand in for the offset. With at-least-once, a worker that was frozen can overwrite its successor's
     * offset with an older one. With exactly-once that worker is fenced, so an older offset means that Kafka has lost
     * transactions.
     */
    public Optional<Receipt> receipt() {
        return row.flatMap(SlotRow::receipt)
                .filter(receipt -> kafka == Kafka.INTACT && receipt.connector().equals(connector))
                .filter(receipt -> offset == 0 || !receipt.exactlyOnce());
    }

    private boolean allowsStartWithoutOffset(SlotRow known) {
        boolean deliveredElsewhere = known.receipt().isPresent() && receipt().isEmpty();
        return known.movedOnPurpose() || (slotMayLead && !known.replayPending() && !deliveredElsewhere);
    }

    private static String keyword(UnaryOperator<String> settings, String option) {
        return settings.apply(option).strip().toLowerCase(Locale.ROOT);
    }
}
