package io.outboxcdc.admin.internal.state;

/**
 * A slot's state.
 *
 * @param cause what was found, in words for a person
 * @param next what to do; empty when nothing need be done
 * @param reason the part of the cause that stays the same as long as it is the same fault; empty where a state has but one
 */
public record StateFinding(SlotState state, String cause, String next, String reason) {

    /** Of a state that has but one reason. */
    public StateFinding(SlotState state, String cause, String next) {
        this(state, cause, next, "");
    }
}
