package io.outboxcdc.stack;

/**
 * What the user allows the stack to do to an existing database. The embedded database needs no consent.
 *
 * @param applySql whether to apply the scripts of {@code sql/}; if false, they must already be applied
 * @param takeSlot whether to consume an existing slot. Its pending events then go to the stack's temporary Kafka, and
 *     no other connector will receive them
 */
public record GivenDatabaseConsent(boolean applySql, boolean takeSlot) {

    /** Allows neither applying the scripts nor consuming an existing slot. */
    public static final GivenDatabaseConsent NONE = new GivenDatabaseConsent(false, false);
}
