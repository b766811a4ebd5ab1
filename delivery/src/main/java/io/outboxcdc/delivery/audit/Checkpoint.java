package io.outboxcdc.delivery.audit;

import java.time.Instant;

/** A row of {@code outbox_audit_mark} without its Kafka positions. {@code sql/57_audit.sql} describes the columns. */
record Checkpoint(long xid, Instant time, boolean complete, long verified, long unverified, long listed, long missing) {

    static Checkpoint first(long xid, Instant time) {
        return new Checkpoint(xid, time, true, 0, 0, 0, 0);
    }
}
