package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.binding.ServerEvidence.Registration;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.SlotNames;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares a connector with a server. Strong evidence fits only this server. Weak evidence fits a restored copy too.
 *
 * @param look empty if its offset was not read
 */
record Candidate(ConnectorFacts connector, Optional<OffsetLook> look, ServerEvidence server) {

    /** How far an offset may be past a slot that is about to confirm it. */
    private static final long IN_FLIGHT_BYTES = 1024 * 1024;

    /**
     * A stored offset, between two readings of the server.
     *
     * @param confirmed the slot's position before the offset was read
     * @param end of the WAL afterwards
     */
    record OffsetLook(Optional<Lsn> confirmed, Optional<ConnectorOffset> offset, Lsn end) {

        private Optional<Lsn> position() {
            return offset.flatMap(ConnectorOffset::farthest);
        }

        private boolean isBetweenEndAnd(Optional<Lsn> start) {
            return position()
                    .filter(stored -> !stored.isAfter(end))
                    .flatMap(stored -> start.filter(first -> !first.isAfter(stored)))
                    .isPresent();
        }

        private boolean equalsSlot() {
            return confirmed.isPresent()
                    && offset.stream()
                            .flatMap(stored -> Stream.of(stored.committed(), stored.processed(), stored.latest()))
                            .anyMatch(confirmed::equals);
        }

        private boolean isJustPastSlot() {
            return isBetweenEndAnd(confirmed)
                    && position().orElseThrow().minus(confirmed.orElseThrow()) <= IN_FLIGHT_BYTES;
        }
    }

    String name() {
        return connector.name();
    }

    boolean taskRuns() {
        return connector.reported().taskRuns();
    }

    boolean slotIsActive() {
        return server.isRead(slot());
    }

    Claim claim(Standing standing, String reason) {
        return new Claim(connector, slot(), look.isPresent(), position(), standing, reason);
    }

    /** If a config provider hides the slot's name, the receipt or the connector's name gives it. */
    String slot() {
        return pipeline()
                .slot()
                .or(() -> server.registrations().entrySet().stream()
                        .filter(row -> row.getValue().connector().equals(Optional.of(name())))
                        .map(Map.Entry::getKey)
                        .findFirst())
                .or(() -> SlotNames.usualSlot(name()))
                .orElse(name());
    }

    /** The database that it reads in place of this one. */
    Optional<String> otherDatabase() {
        return otherDatabase(connector, server.database());
    }

    static Optional<String> otherDatabase(ConnectorFacts connector, String own) {
        return connector
                .pipeline()
                .settings()
                .resolved("database.dbname", own)
                .filter(database -> !database.equals(own));
    }

    boolean hasOtherSystemId() {
        return server.systemIdentifier().isPresent()
                && identifier().isPresent()
                && !identifier().equals(server.systemIdentifier());
    }

    boolean hasThisAddress() {
        return server.addresses().contains(pipeline().server().toLowerCase(Locale.ROOT));
    }

    /** Whether the database has its slot or its publication, which outlives a lost slot. */
    boolean hasSlotOrPublicationHere() {
        return server.expects(slot())
                || pipeline()
                        .publication()
                        .filter(server.publications()::contains)
                        .isPresent();
    }

    /** Whether {@code outboxctl init} pairs its name with its slot, and that pipeline is installed here. */
    boolean hasNameFromInit() {
        return SlotNames.usualSlot(name()).equals(Optional.of(slot()))
                && (server.registration(slot()).isPresent()
                        || server.publications().contains(slot()));
    }

    /** Whether it runs, and the slot is being read at its offset. */
    boolean isReadingSlot() {
        return taskRuns()
                && slotIsActive()
                && !hasOtherSystemId()
                && look.filter(seen -> seen.equalsSlot() || seen.isJustPastSlot())
                        .isPresent();
    }

    boolean hasReceipt() {
        return server.registration(slot()).flatMap(Registration::connector).equals(Optional.of(name()));
    }

    /** Whether it wrote the receipt on this very server. A promoted standby also has the receipts of its former primary. */
    boolean hasFreshReceipt() {
        return hasReceipt()
                && server.registration(slot()).filter(Registration::sinceStart).isPresent()
                && !hasOtherSystemId()
                && offset().filter(stored -> stored.precedes(server.timeline())).isEmpty();
    }

    boolean hasWeakEvidence() {
        return hasReceipt()
                || (identifier().isPresent() && identifier().equals(server.systemIdentifier()))
                || look.filter(OffsetLook::equalsSlot).isPresent();
    }

    boolean hasOffset() {
        return position().isPresent();
    }

    Optional<Lsn> position() {
        return look.flatMap(OffsetLook::position);
    }

    /** Whether it runs, at an offset that this server's idle slot could not resume from. A standby's slots are always idle. */
    boolean seemsToReadElsewhere() {
        if (!taskRuns() || server.standby() || !hasOffset()) {
            return false;
        }
        OffsetLook seen = look.orElseThrow();
        boolean slotMayLead = offset().filter(ConnectorOffset::slotMayLead).isPresent();
        return hasOtherSystemId()
                || (!slotIsActive()
                        && !seen.isBetweenEndAnd(
                                slotMayLead ? seen.confirmed().map(any -> new Lsn(0)) : seen.confirmed()));
    }

    /** Whether its offset is outside the WAL that was written since the slot was registered. */
    boolean hasImplausibleOffset() {
        Lsn registered = server.registration(slot()).map(Registration::position).orElse(new Lsn(0));
        return hasOffset() && !server.standby() && !look.orElseThrow().isBetweenEndAnd(Optional.of(registered));
    }

    Pipeline pipeline() {
        return connector.pipeline();
    }

    private Optional<ConnectorOffset> offset() {
        return look.flatMap(OffsetLook::offset);
    }

    private Optional<String> identifier() {
        return offset().flatMap(ConnectorOffset::systemId);
    }
}
