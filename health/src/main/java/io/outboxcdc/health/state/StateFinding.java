package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Words;

import java.util.Optional;

/**
 * A slot's state.
 *
 * @param briefCause the cause, without the words that repeat the state's name
 * @param reason the stable part of the cause; empty if the state has only one cause. Alerts store it, so a rewording notifies again
 */
public record StateFinding(SlotState state, String cause, String briefCause, Remedy remedy, String reason) {

    public StateFinding(SlotState state, String cause, String next) {
        this(state, cause, next, "");
    }

    public StateFinding(SlotState state, String cause, String next, String reason) {
        this(state, cause, cause, new Remedy(next), reason);
    }

    StateFinding(SlotState state, String cause, Remedy remedy) {
        this(state, cause, cause, remedy, "");
    }

    /** The result of a check whose state applies. */
    static Optional<StateFinding> of(SlotState state, String cause, String next) {
        return Optional.of(new StateFinding(state, cause, next));
    }

    StateFinding with(Remedy other) {
        return new StateFinding(state, cause, briefCause, other, reason);
    }

    /** The whole remedy; may be empty. */
    public String next() {
        return remedy.text();
    }

    public String describe() {
        return Words.sentence(state + ", " + briefCause);
    }
}
