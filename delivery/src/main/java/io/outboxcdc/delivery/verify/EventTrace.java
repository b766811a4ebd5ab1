package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Finding;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.rule.DeliveryRule;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.topic.RecordView;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Collects the records of one event during a comparison, and derives its status. */
public final class EventTrace implements FindingSink {
    private static final int MAX_RECORDS = 100;

    public enum Status {
        DELIVERED(0, ""),
        DEAD_LETTERED(3, "Run outboxctl deadletters list, then redrive or discard it."),
        FILTERED(3, "The row is in the outbox, and a transform or the publication's row filter drops its event."),
        DISCARDED(3, "It was dead-lettered, and an operator chose not to publish it."),
        LOST(
                3,
                "The row is in the outbox, but not in Kafka, and the slot will not deliver it. Run outboxctl slot recover."),
        HELD(4, "It waits for an earlier dead letter of its aggregate. Run outboxctl holds list."),
        PENDING(4, "The row is in the outbox and has not reached Kafka yet."),
        UNKNOWN(4, "Neither the outbox nor the searched topics have it.");

        public final int exitCode;
        public final String explanation;

        Status(int exitCode, String explanation) {
            this.exitCode = exitCode;
            this.explanation = explanation;
        }

        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private final List<RecordView> records = new ArrayList<>();
    private final Set<Kind> findings = EnumSet.noneOf(Kind.class);
    private boolean delivered;
    private boolean discarded;
    private boolean held;
    private boolean filtered;
    private int unproven;
    private Optional<DeliveryRule.Verdict> absence = Optional.empty();

    @Override
    public void restart() {
        records.clear();
        findings.clear();
        delivered = false;
        held = false;
        filtered = false;
        unproven = 0;
        discarded = false;
        absence = Optional.empty();
    }

    @Override
    public void take(Finding finding, String id, Optional<FindingSink.Place> place) {
        findings.add(finding.kind());
    }

    @Override
    public void absent(Absences.Absence row) {
        absence = Optional.of(row.verdict());
        delivered = row.verdict().outcome() == Outcome.DELIVERED;
        discarded = row.verdict().isDecidedBy(Fact.DISCARDED);
        filtered |= row.verdict().isDecidedBy(Fact.EXCLUDED);
    }

    @Override
    public void found(ConsumerRecord<?, ?> record, boolean deadLetter) {
        delivered |= !deadLetter;
        discarded = false;
        if (records.size() < MAX_RECORDS) {
            records.add(RecordView.of(record));
        }
    }

    @Override
    public void discarded() {
        discarded = true;
    }

    @Override
    public void held() {
        held = true;
    }

    @Override
    public void filtered() {
        filtered = true;
    }

    @Override
    public void unproven(int found) {
        unproven += found;
    }

    private boolean hasOnlyUnprovenRecords() {
        return unproven > 0 && unproven >= records.size();
    }

    public String explain(Status status) {
        if (status == Status.UNKNOWN && hasOnlyUnprovenRecords()) {
            return "The row is in the outbox, but Kafka's record may be that of an earlier row with its id.";
        }
        return absence.filter(verdict -> status == Status.UNKNOWN || status == Status.DELIVERED)
                .map(verdict ->
                        "The row is in the outbox, and Kafka shows no record of it, but " + verdict.reason() + ".")
                .orElse(status.explanation);
    }

    public List<RecordView> records() {
        return records;
    }

    /** The event's status. If several rows have the id, one that is missing decides. */
    public Status status(DeliveryState slot) {
        if (findings.contains(Kind.LOST)) {
            return Status.LOST;
        }
        if (held && !delivered) {
            return Status.HELD;
        }
        if (findings.contains(Kind.ON_THE_WAY)) {
            return slot == DeliveryState.MISSING ? Status.LOST : Status.PENDING;
        }
        if (delivered) {
            return hasOnlyUnprovenRecords() ? Status.UNKNOWN : Status.DELIVERED;
        }
        if (discarded) {
            return Status.DISCARDED;
        }
        if (filtered && records.isEmpty()) {
            return Status.FILTERED;
        }
        return records.isEmpty() || absence.isPresent() ? Status.UNKNOWN : Status.DEAD_LETTERED;
    }
}
