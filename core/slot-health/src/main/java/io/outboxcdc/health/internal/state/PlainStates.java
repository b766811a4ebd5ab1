package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.InactiveSlot;

import java.util.Optional;
import java.util.regex.Pattern;

/** The states of a slot whose client may be anything: a standby, a subscription, or a CDC program. */
final class PlainStates {

    private static final Pattern TABLE_SYNC = Pattern.compile("pg_\\d+_sync_\\d+_\\d+");

    private PlainStates() {}

    /** Why a slot needs no client that makes progress. Only its WAL can then raise an alert. */
    static Optional<String> whyPassive(Observation sample) {
        if (sample.expected().isReadByConnector() || sample.slot().isEmpty()) {
            return Optional.empty();
        }
        SlotFacts slot = sample.slot().get();
        if (slot.slot().synced()) {
            return Optional.of("it is synchronized from the primary");
        }
        if (slot.temporary()) {
            return Optional.of("it is temporary, and ends with its session");
        }
        if (slot.name().startsWith("pg_") && TABLE_SYNC.matcher(slot.name()).matches()) {
            return Optional.of("a subscription uses it to copy a table");
        }
        if (slot.active() || !sample.expected().isDiscovered()) {
            return Optional.empty();
        }
        if (sample.server().value().filter(ServerFacts::inRecovery).isPresent()) {
            return Optional.of("it is inactive on a standby, as a copy for failover is");
        }
        return slot.slot().restart().isEmpty() ? Optional.of("it has not reserved WAL yet") : Optional.empty();
    }

    /** Replaces the advice that assumes an outbox. */
    static StateFinding adapt(StateFinding finding, Observation sample) {
        String name = sample.expected().slot();
        String drop = InactiveSlot.dropStatement(name);
        String client = client(sample);
        String next = switch (finding.state()) {
            case MISSING -> "Recreate the slot and resynchronize its client, or remove it from the monitor's slots.";
            case LOST ->
                "Drop it with " + drop + " If it is still needed, recreate it and resynchronize " + client
                        + ". For an outbox, run outboxctl slot recover instead.";
            case INACTIVE -> "Start " + client + ". If the slot is no longer needed: " + drop;
            case UNRESERVED -> "Raise max_slot_wal_keep_size now if the disk has space, and check " + client + ".";
            case HUNG_CLIENT, STALLED_DOWNSTREAM, BACKPRESSURE ->
                sample.waitsForDecoding() ? finding.next() : "Check " + client + " and its log.";
            default -> finding.next();
        };
        return new StateFinding(finding.state(), finding.cause(), next, finding.reason());
    }

    /** What messages call the slot's client. */
    static String client(Observation sample) {
        if (sample.expected().isReadByConnector()) {
            return "the connector";
        }
        return sample.slot().filter(slot -> !slot.slot().logical()).isPresent() ? "the standby" : "the client";
    }
}
