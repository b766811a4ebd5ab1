package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.Words;

import java.util.Optional;

/**
 * A slot's state.
 *
 * @param next what to do; may be empty
 * @param reason the stable part of the cause; empty if the state has only one cause
 */
public record StateFinding(SlotState state, String cause, String next, String reason) {

    public StateFinding(SlotState state, String cause, String next) {
        this(state, cause, next, "");
    }

    /** The result of a check whose state applies. */
    static Optional<StateFinding> of(SlotState state, String cause, String next) {
        return Optional.of(new StateFinding(state, cause, next));
    }

    /** The cause, without the words that repeat the state's name. */
    public String briefCause() {
        return state == SlotState.INACTIVE ? cause.replaceFirst("^the slot is inactive[:,] ", "") : cause;
    }

    public String describe() {
        return Words.sentence(state + ", " + briefCause());
    }
}
