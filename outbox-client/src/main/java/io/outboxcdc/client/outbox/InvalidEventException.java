package io.outboxcdc.client.outbox;

import java.util.List;

/**
 * At least one event is invalid. None was written, and the transaction remains usable. The message lists every problem
 * and contains no payload.
 */
public final class InvalidEventException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final List<String> problems;

    InvalidEventException(List<String> problems) {
        super(String.join("\n", problems));
        this.problems = List.copyOf(problems);
    }

    /** Returns one message per problem. */
    public List<String> problems() {
        return problems;
    }
}
