package io.outboxcdc.delivery.ledger;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The first 16 bytes of an aggregate's SHA-256 hash. The fixed size lets ids of any length be sorted on disk. */
record AggregateKey(long high, long low) implements Comparable<AggregateKey> {

    static final int BYTES = 16;
    static final AggregateKey UNUSED = new AggregateKey(0, 0);

    static AggregateKey of(Aggregate aggregate) {
        byte[] type = aggregate.type().getBytes(StandardCharsets.UTF_8);
        MessageDigest digest = sha256();
        // The length keeps ("ab", "c") and ("a", "bc") apart.
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(type.length).flip());
        digest.update(type);
        ByteBuffer hash = ByteBuffer.wrap(digest.digest(aggregate.id().getBytes(StandardCharsets.UTF_8)));
        return new AggregateKey(hash.getLong(), hash.getLong());
    }

    @Override
    public int compareTo(AggregateKey other) {
        return high != other.high ? Long.compare(high, other.high) : Long.compare(low, other.low);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java has SHA-256.", e);
        }
    }
}
