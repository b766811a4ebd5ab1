package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;

import java.util.Optional;

/** What the task does at a start. */
sealed interface Decision {

    /** Where reading starts; 0 if the task does not read an existing slot. */
    default long position() {
        return 0;
    }

    /** The offset lies on this server's history: deliver exactly what follows it. */
    record Resume(long position) implements Decision {}

    /**
     * Deliver every transaction that commits after the position.
     *
     * @param commitMicros no transaction before the position committed later than this
     */
    record StartAt(long position, long commitMicros, Optional<Abandoned> abandoned) implements Decision {}

    /** The slot is past the offset, and the connector's settings allow that. */
    record TrustSlot(long position) implements Decision {}

    /** No slot was ever known: Debezium creates it. */
    record CreateSlot() implements Decision {}

    record Wait(TaskCode code, String reason) implements Decision {}

    record Fail(TaskCode code, Optional<TaskReason> reason, String problem) implements Decision {
        Fail(TaskCode code, String problem) {
            this(code, Optional.empty(), problem);
        }

        static Fail gap(TaskReason reason, String problem) {
            return new Fail(TaskCode.OFFSET_GAP, Optional.of(reason), problem);
        }
    }

    /** The part of a former history that was delivered, and that this server may not have. */
    record Abandoned(long from, long to) {}
}
