package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.Optional;

/**
 * A slot that is past its connector's offset: it was advanced or recreated, or the offset was rewound.
 *
 * @param madeAnew whether the slot was recreated. The connector then stores new offsets, so only a registration closes the gap
 */
public record Gap(Lsn slot, Lsn offset, boolean madeAnew) {

    public Gap(Lsn slot, Lsn offset) {
        this(slot, offset, false);
    }

    /**
     * The gap if the slot's position is past the stored offset. This compares only those two; {@link OffsetCheck} applies all
     * rules.
     */
    public static Optional<Gap> between(Optional<Lsn> confirmed, Optional<ConnectorOffset> stored) {
        Optional<Lsn> offset = stored.flatMap(ConnectorOffset::farthest);
        return offset.isPresent() && confirmed.isPresent() && confirmed.get().isAfter(offset.get())
                ? Optional.of(new Gap(confirmed.get(), offset.get()))
                : Optional.empty();
    }

    public long bytes() {
        return slot.minus(offset);
    }
}
