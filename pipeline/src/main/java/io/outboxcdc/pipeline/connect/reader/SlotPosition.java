package io.outboxcdc.pipeline.connect.reader;

import io.outboxcdc.sql.internal.task.Lsn;

import java.util.Optional;

/**
 * A connector's slot, as read just before the connector's offset.
 *
 * @param reader the process id of the walsender; empty while the slot is inactive
 */
public record SlotPosition(Optional<Integer> reader, Optional<Lsn> confirmed, Outlook outlook) {

    /** The slot is missing, or its database did not answer. */
    public static final SlotPosition UNKNOWN = new SlotPosition(Optional.empty(), Optional.empty(), Outlook.ADVANCE);

    /** What the previous sample lets expect. */
    public enum Outlook {
        /** The slot advances when Connect next stores an offset. */
        ADVANCE,
        /** The slot had no reason to advance. */
        IDLE,
        /** Kafka could not be read. An offset request tells whether Connect can. */
        KAFKA_UNREADABLE
    }

    /** The later of the positions of a slot and its copy on a standby. The stored offset must have reached it. */
    public SlotPosition farther(SlotPosition other) {
        int order = confirmed.orElse(new Lsn(0)).compareTo(other.confirmed.orElse(new Lsn(0)));
        return order > 0 || (order == 0 && reader.isPresent()) ? this : other;
    }
}
