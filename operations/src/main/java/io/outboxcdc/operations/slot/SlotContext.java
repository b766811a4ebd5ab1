package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.offset.OffsetCheck;
import io.outboxcdc.pipeline.connect.offset.StoredOffset;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A slot with its server and connector. The slot may be missing, and the operator may state that there is no connector. */
public record SlotContext(Server server, Optional<ReplicationSlot> slot, Optional<Connector> connector) {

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

    /**
     * The connector.
     *
     * @param slot the slot that its configuration names
     * @param database the database that it names; empty where a config provider fills it in
     * @param messagePrefix the prefix of messages that are events, when it has one
     */
    public record Connector(
            String name,
            String state,
            int tasks,
            String slot,
            Optional<String> database,
            Optional<String> publication,
            Optional<String> messagePrefix,
            Optional<StoredOffset> offset) {

        /** Debezium's default names. */
        private static final String DEFAULT_SLOT = "debezium";

        private static final String DEFAULT_PUBLICATION = "dbz_publication";

        /** Fails if the offset could not be read, which must not count as no offset. */
        public static Connector of(ConnectorFacts found) {
            Reading<Optional<StoredOffset>> offset = found.offset();
            String problem = "Cannot read the offset of connector " + found.name() + ": "
                    + offset.reason().orElse("");
            return of(found, offset.value().orElseThrow(() -> new OperationException(problem + ".")));
        }

        public static Connector of(ConnectorFacts found, Optional<StoredOffset> offset) {
            Map<String, String> config = found.config();
            return new Connector(
                    found.name(),
                    found.reported().connector().name(),
                    found.reported().tasks().size(),
                    slot(config),
                    Optional.ofNullable(config.get("database.dbname")).filter(name -> !name.contains("${")),
                    Optional.of(publication(config)),
                    Pipeline.of(config).routers().stream()
                            .flatMap(router -> router.messagePrefix().stream())
                            .findFirst(),
                    offset);
        }

        public static String slot(Map<String, String> config) {
            return Pipeline.of(config)
                    .settings()
                    .raw()
                    .getOrDefault("slot.name", DEFAULT_SLOT)
                    .trim();
        }

        public static String publication(Map<String, String> config) {
            return Pipeline.of(config)
                    .settings()
                    .raw()
                    .getOrDefault("publication.name", DEFAULT_PUBLICATION)
                    .trim();
        }

        public boolean isStopped() {
            return state.equals("STOPPED") && tasks == 0;
        }

        /** The position up to which Kafka has every transaction. */
        Optional<Lsn> delivered() {
            return offset.flatMap(found -> found.committed().or(found::processed));
        }
    }

    /** The position up to which Kafka has every event, if known. */
    public Optional<Lsn> delivered() {
        return connector.flatMap(Connector::delivered);
    }

    /** The publication that the slot's events go through. */
    public Optional<String> publication() {
        return connector
                .flatMap(Connector::publication)
                .or(() -> server.registration().map(SlotRegistration::publication));
    }

    /** Compares the offset with the slot. Pass 0 for an unknown timeline. */
    public OffsetCheck offsetCheck(Pipeline pipeline, int timeline) {
        return new OffsetCheck(
                connector.map(Connector::name).orElse(""),
                pipeline,
                slot,
                server.registration(),
                connector.flatMap(Connector::offset),
                new OffsetCheck.History(server.identifier(), timeline, server.end()));
    }
}
