package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Finding;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.ledger.Position;
import io.outboxcdc.delivery.ledger.Reconciliation;
import io.outboxcdc.delivery.ledger.RowLabels;
import io.outboxcdc.delivery.ledger.Settlement;
import io.outboxcdc.delivery.ledger.Tally;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.topic.IdFilter;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Receives the ledger's findings, lets the delivery rule decide about the rows without a record, and reports the rest. The dead
 * letters of the {@code untraceable} ids, and the records of the {@code unproven} ids, may be those of earlier rows. Run it once.
 */
record Evaluation(
        Labels labels,
        EventIds ids,
        Withheld withheld,
        Absences absences,
        Settlement settlement,
        Set<String> untraceable,
        IdFilter unproven,
        FindingSink sink) {

    private record Labelled(Finding finding, int label, long micros) {}

    /** Returns the ledger's tally with the findings as they were reported. */
    Tally run(Reconciliation ledger) {
        Receiver receiver = new Receiver();
        Tally tally = ledger.judge(settlement, receiver);
        receiver.flush();
        return VerifyResult.withFindings(tally, receiver.found);
    }

    private final class Receiver implements RowLabels {
        private final List<Labelled> batch = new ArrayList<>();
        private final Map<Kind, Long> found = new EnumMap<>(Kind.class);

        @Override
        public boolean counts(int label, Position record) {
            return labels.counts(label, record);
        }

        @Override
        public void take(Finding finding, int label, long createdAtMicros) {
            batch.add(new Labelled(finding, label, createdAtMicros));
            if (batch.size() == Reconciliation.EVENTS_IN_MEMORY) {
                flush();
            }
        }

        private void flush() {
            Map<UUID, String> texts =
                    ids.ids(batch.stream().map(each -> each.finding().id()).toList());
            for (Labelled each : batch) {
                String id = Objects.requireNonNull(texts.get(each.finding().id()));
                decide(each, id).ifPresent(finding -> {
                    found.merge(finding.kind(), finding.times(), Long::sum);
                    sink.take(finding, id, Optional.ofNullable(finding.at()).map(labels::place));
                });
            }
            batch.clear();
        }
    }

    /** The finding to report; empty if a row's absence is no fault. */
    private Optional<Finding> decide(Labelled item, String id) {
        Finding finding = item.finding();
        boolean redriven = withheld.wasRedriven(finding.id());
        boolean absent = finding.kind() == Kind.DEAD_LETTERED
                ? redriven || untraceable.contains(id)
                : finding.at() == null && item.label() != RowLabels.NONE;
        if (!absent) {
            return Optional.of(finding);
        }
        Labels.Row row = labels.row(item.label());
        Optional<Instant> created = Comparison.created(item.micros());
        Set<Fact> facts = row.known();
        facts.addAll(withheld.facts(id, created));
        if (untraceable.contains(id) && !redriven) {
            facts.add(Fact.REWRITTEN);
        }
        if (unproven.mayContain(id)) {
            facts.add(Fact.ID_UNPROVEN);
        }
        Absences.Absence absence = absences.explain(id, row.route(), facts, created, withheld::hadLetter);
        sink.absent(absence);
        Optional<Kind> kind = switch (absence.verdict().outcome()) {
            case DELIVERED, WITHHELD -> Optional.of(Kind.ON_THE_WAY).filter(pending -> facts.contains(Fact.HELD));
            case NOT_AUDITABLE, UNVERIFIED -> Optional.of(Kind.NOT_RETAINED);
            case MISSING -> Optional.of(Kind.LOST);
        };
        boolean confirmed = item.micros() <= settlement.settledUntilMicros();
        return kind.map(each -> new Finding(confirmed ? each : Kind.ON_THE_WAY, finding.id(), null, finding.times()));
    }
}
