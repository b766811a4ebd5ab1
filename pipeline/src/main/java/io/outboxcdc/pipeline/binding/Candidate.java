package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.binding.ServerEvidence.Slot;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.SlotNames;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.util.Locale;
import java.util.Optional;

/**
 * A connector, and what is known of the server that it reads.
 *
 * @param reads the server that its worker logs in to; empty if the worker was not asked, or cannot tell
 * @param look empty if its offset was not read
 */
public record Candidate(
        ConnectorFacts connector, ServerEvidence server, Optional<ServerIdentity> reads, Optional<OffsetLook> look) {

    /**
     * A stored offset, between two readings of the server.
     *
     * @param confirmed the slot's position before the offset was read
     * @param end of the WAL afterwards
     */
    record OffsetLook(Optional<Lsn> confirmed, Optional<ConnectorOffset> offset, Lsn end) {}

    public boolean hasOffset() {
        return offset().flatMap(ConnectorOffset::farthest).isPresent();
    }

    String name() {
        return connector.name();
    }

    boolean taskRuns() {
        return connector.reported().taskRuns();
    }

    /** Whether it could be the slot's current client. */
    boolean mayBeReading() {
        return taskRuns() && slotIsActive();
    }

    boolean slotIsActive() {
        return Optional.ofNullable(server.slots().get(slot()))
                .filter(Slot::active)
                .isPresent();
    }

    /** If a config provider hides the slot's name, the receipt or the connector's name gives it. */
    String slot() {
        return connector
                .pipeline()
                .slot()
                .or(() -> server.receipts().keySet().stream()
                        .filter(this::hasReceiptOf)
                        .findFirst())
                .or(() -> SlotNames.usualSlot(name()))
                .orElse(name());
    }

    /** The database that it reads in place of this one. */
    static Optional<String> otherDatabase(ConnectorFacts connector, String own) {
        return connector
                .pipeline()
                .settings()
                .resolved("database.dbname", own)
                .filter(database -> !database.equals(own));
    }

    /** A connector may read a standby, and so may a command. */
    Optional<ServerIdentity> otherServer() {
        return reads.filter(read -> !read.isSameAs(server.identity()) && !read.mayReplicate(server.identity()));
    }

    /** Whether it has evidence that no restored copy inherits. */
    boolean isConfirmed() {
        return hasThisAddress() || reads.filter(server.identity()::isSameAs).isPresent();
    }

    boolean hasThisAddress() {
        return server.addresses().contains(connector.pipeline().server().toLowerCase(Locale.ROOT));
    }

    boolean hasReceipt() {
        return hasReceiptOf(slot());
    }

    /** Whether it has delivered from this server, or from the original of which this is a copy. Without a receipt, its offset tells. */
    boolean hasDelivered() {
        Optional<String> systemId = offset().flatMap(ConnectorOffset::systemId);
        return hasReceipt()
                || (systemId.isPresent() ? systemId.equals(server.systemId()) : mayBeReading() && canResume());
    }

    boolean hasOtherSystemId() {
        return offset().flatMap(ConnectorOffset::systemId)
                .flatMap(its -> server.systemId().filter(own -> !own.equals(its)))
                .isPresent();
    }

    /** A publication outlives a lost slot. */
    boolean hasNamesHere() {
        return server.expects(slot())
                || connector
                        .pipeline()
                        .publication()
                        .filter(server.publications()::contains)
                        .isPresent();
    }

    /** Whether {@code schema apply} pairs its name with its slot, and that pipeline is installed here. */
    boolean hasInstalledName() {
        return SlotNames.usualSlot(name()).equals(Optional.of(slot()))
                && (server.receipts().containsKey(slot())
                        || server.publications().contains(slot()));
    }

    /** Whether it runs, at an offset that this server's idle slot could not resume from. A standby's slots are always idle. */
    boolean runsElsewhere() {
        return taskRuns()
                && hasOffset()
                && !server.identity().standby()
                && (hasOtherSystemId() || (!slotIsActive() && !canResume()));
    }

    boolean isPastEndOfWal() {
        return !server.identity().standby()
                && offset().flatMap(ConnectorOffset::farthest)
                        .filter(stored -> stored.isAfter(look.orElseThrow().end()))
                        .isPresent();
    }

    private boolean canResume() {
        Optional<Lsn> confirmed = look.flatMap(OffsetLook::confirmed);
        if (!hasOffset() || confirmed.isEmpty() || isPastEndOfWal()) {
            return false;
        }
        ConnectorOffset offset = offset().orElseThrow();
        return offset.slotMayLead()
                || !confirmed.get().isAfter(offset.farthest().orElseThrow());
    }

    private boolean hasReceiptOf(String slot) {
        return name().equals(server.receipts().get(slot));
    }

    private Optional<ConnectorOffset> offset() {
        return look.flatMap(OffsetLook::offset);
    }
}
