package io.outboxcdc.delivery.table;

/** SQL that compares a row's 32-bit transaction id with a full one. They must be less than two billion transactions apart. */
public final class Transactions {

    /** An older transaction is not compared, so that the age of its id cannot wrap around meanwhile. */
    public static final long MAX_AGE = 1_000_000_000;

    private Transactions() {}

    /** The condition that {@code xact} is this transaction or a later one. */
    public static String since(String xact, long xid) {
        return "age(%s) <= (SELECT age('%s'::xid))".formatted(xact, xid & 0xFFFF_FFFFL);
    }

    /** The full id of {@code xact}. Assigns no transaction id, so it also works on a standby. */
    public static String full(String xact) {
        return "((SELECT next::text::bigint + age(next::xid) FROM pg_snapshot_xmax(pg_current_snapshot()) AS next) - age("
                + xact + "))";
    }
}
