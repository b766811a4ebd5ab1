package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.monitor.alert.Alert;

import java.util.Comparator;

/** A firing alert of an incident, and the pipeline or other object that it is about. */
public record Member(Alert alert, Scope scope) {

    /** Puts first the alert that best names the incident. */
    static final Comparator<Member> CAUSE_FIRST = Comparator.comparing((Member member) -> member.alert.clearing())
            .thenComparing(Member::severity)
            .thenComparingInt(Member::rank)
            .thenComparing(Member::fault)
            .thenComparing(member -> member.alert.rule());

    /** Causes, then the disk that they fill, then their other effects. */
    private int rank() {
        if (fault().isFillingDisk()) {
            return isDiskOfSlot() ? 1 : 0;
        }
        return fault().isSymptom() || fault() == Fault.CRITICAL_RETENTION || fault() == Fault.WRAPAROUND ? 2 : 0;
    }

    Fault fault() {
        return alert.rule().fault();
    }

    /** A disk that a slot fills needs the same remedy as that slot, so it shares its incident. */
    Fault.Concern concern() {
        return isDiskOfSlot() ? Fault.Concern.DELIVERY : fault().concern();
    }

    /** Whether an outage can cause it. */
    boolean isSecondary() {
        return fault().isSecondary() || isDiskOfSlot();
    }

    private boolean isDiskOfSlot() {
        return fault().isFillingDisk() && scope.type() != Scope.Type.DATABASE;
    }

    Severity severity() {
        return alert.rule().severity();
    }

    /** Whether it announces a limit that is minutes away, so that its notification cannot wait. */
    boolean isDeadline() {
        return fault() == Fault.SLOT_LIMIT || alert.rule() == AlertRule.DISK_FULL_IN_MINUTES;
    }

    /** Whether both are the same firing of an alert. */
    boolean continues(Alert earlier) {
        return alert.rule() == earlier.rule()
                && alert.labels().equals(earlier.labels())
                && alert.since().equals(earlier.since());
    }

    /** Alerts with the same key need one notification between them. */
    String faultKey() {
        return fault() + " " + (fault().isSecondary() ? scope : Scope.of(alert.labels()));
    }
}
