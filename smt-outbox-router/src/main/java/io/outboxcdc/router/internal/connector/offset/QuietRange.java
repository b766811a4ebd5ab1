package io.outboxcdc.router.internal.connector.offset;

/** WAL in which the slot has no commit and no logical message. Resuming anywhere in it yields the same stream. */
public record QuietRange(long since, long until) {

    public static final QuietRange NONE = new QuietRange(0, 0);
}
