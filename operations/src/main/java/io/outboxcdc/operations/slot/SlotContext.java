package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.connect.offset.OffsetCheck;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.List;
import java.util.Optional;

/** A slot with its server and connector. The slot may be missing, and the operator may state that there is no connector. */
public record SlotContext(Server server, Optional<ReplicationSlot> slot, Optional<ConnectorFacts> connector) {

    /**
     * The server.
     *
     * @param identifier the system identifier
     * @param end the flushed end of the WAL
     * @param oldestOpen the oldest open transaction
     * @param mayRegister whether this login may update {@code outbox_slot}
     * @param prepared transactions prepared over a minute ago, which would block a new slot
     */
    public record Server(
            String identifier,
            String database,
            boolean standby,

            Lsn end,
            long oldestOpen,
            boolean mayRegister,
            List<String> prepared,
            Optional<SlotRegistration> registration) {

        public Optional<Lsn> registered() {
            return registration.map(SlotRegistration::position);
        }

        public boolean replayPending() {
            return registration.filter(SlotRegistration::replayPending).isPresent();
        }
    }

    /** The position up to which Kafka has every event, if known. */
    public Optional<Lsn> delivered() {
        return connector
                .flatMap(ConnectorFacts::knownOffset)
                .flatMap(found -> found.committed().or(found::processed));
    }

    /** The publication that the slot's events go through. */
    public Optional<String> publication() {
        return connector
                .map(reader -> reader.pipeline().publicationAsWritten())
                .or(() -> server.registration().map(SlotRegistration::publication));
    }

    /** Compares the offset with the slot. Pass 0 for an unknown timeline. */
    public OffsetCheck offsetCheck(Pipeline pipeline, int timeline) {
        return new OffsetCheck(
                connector.map(ConnectorFacts::name).orElse(""),
                pipeline,
                slot,
                server.registration(),
                connector.flatMap(ConnectorFacts::knownOffset),
                new OffsetCheck.History(server.identifier(), timeline, server.end()));
    }
}
