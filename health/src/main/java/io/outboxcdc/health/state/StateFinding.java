package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Step;
import io.outboxcdc.pipeline.Words;

import java.util.List;
import java.util.Optional;

/**
 * A slot's state.
 *
 * @param briefCause the cause, without the words that repeat the state's name
 * @param reason the stable part of the cause; empty if the state has only one cause. An alert is sent again when it changes
 */
public record StateFinding(SlotState state, String cause, String briefCause, List<Step> steps, String reason) {

    public StateFinding(SlotState state, String cause, String next) {
        this(state, cause, next, "");
    }

    public StateFinding(SlotState state, String cause, String next, String reason) {
        this(state, cause, cause, Steps.of(next), reason);
    }

    StateFinding(SlotState state, String cause, List<Step> steps) {
        this(state, cause, cause, steps, "");
    }

    /** The result of a check whose state applies. */
    static Optional<StateFinding> of(SlotState state, String cause, String next) {
        return Optional.of(new StateFinding(state, cause, next));
    }

    StateFinding with(List<Step> other) {
        return new StateFinding(state, cause, briefCause, other, reason);
    }

    /** The whole remedy; may be empty. */
    public String next() {
        return Steps.text(steps);
    }

    public String describe() {
        return Words.sentence(state + ", " + briefCause);
    }
}
