package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.admin.model.Pipeline;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a command finds before it does anything.
 *
 * @param slot empty when there is none of that name
 * @param reader the connector that reads the slot; empty when the operator says that there is none
 */
public record SlotContext(Server server, Optional<Slot> slot, Optional<Reader> reader) {

    /**
     * The server.
     *
     * @param identifier of {@code pg_control_system}: a restored or another server has another one
     * @param database the one that is connected to
     * @param end how far the WAL is on disk
     * @param oldestOpen the first transaction that had not ended; all with a lower number had
     * @param mayRegister whether this login may change {@code outbox_slot}
     * @param prepared transactions that were prepared more than a minute ago and have not ended; a new slot waits for them
     * @param publication what {@code outbox_slot} says that the slot reads
     * @param registered where the slot stood when it was put into {@code outbox_slot}
     * @param owesEvents whether {@code outbox_slot} says that events of an earlier fault have to be sent again
     */
    public record Server(
            String identifier,
            String database,
            boolean standby,
            int majorVersion,
            Lsn end,
            long oldestOpen,
            boolean mayRegister,
            List<String> prepared,
            Optional<String> publication,
            Optional<Lsn> registered,
            boolean owesEvents) {}

    /**
     * The slot.
     *
     * @param reader the process that holds it
     * @param lost whether it can never be read again
     * @param copy whether it is a standby's copy of the primary's slot
     */
    public record Slot(
            boolean logical,
            String database,
            Optional<Integer> reader,
            boolean lost,
            boolean failover,
            boolean copy,
            Optional<Lsn> restart,
            Optional<Lsn> confirmed) {}

    /**
     * The connector.
     *
     * @param slot the slot that its configuration names
     * @param database the database that it names; empty where a config provider fills it in
     * @param messagePrefix the prefix of messages that are events, when it has one
     */
    public record Reader(
            String name,
            String state,
            int tasks,
            String slot,
            Optional<String> database,
            Optional<String> publication,
            Optional<String> messagePrefix,
            Optional<StoredOffset> offset) {

        /** Debezium's defaults. */
        private static final String DEFAULT_SLOT = "debezium";

        private static final String DEFAULT_PUBLICATION = "dbz_publication";

        /** A connector as its cluster shows it, with the offset that was read. */
        public static Reader of(ConnectorFacts found, Optional<StoredOffset> offset) {
            Map<String, String> config = found.config();
            return new Reader(
                    found.name(),
                    found.state(),
                    found.tasks().size(),
                    slot(config),
                    Optional.ofNullable(config.get("database.dbname")).filter(name -> !name.contains("${")),
                    Optional.of(publication(config)),
                    Pipeline.of(config).routers().stream()
                            .flatMap(router -> router.messagePrefix().stream())
                            .findFirst(),
                    offset);
        }

        /** The slot that a configuration names. */
        public static String slot(Map<String, String> config) {
            return config.getOrDefault("slot.name", DEFAULT_SLOT).trim();
        }

        /** The publication that a configuration names. */
        public static String publication(Map<String, String> config) {
            return config.getOrDefault("publication.name", DEFAULT_PUBLICATION).trim();
        }

        boolean isStopped() {
            return state.equals("STOPPED") && tasks == 0;
        }

        /** Up to here Kafka has everything: a transaction that ends later may not be there. */
        Optional<Lsn> delivered() {
            return offset.flatMap(found -> found.committed().or(found::processed));
        }
    }

    /** Up to here Kafka is known to have everything; empty when nobody can tell. */
    public Optional<Lsn> delivered() {
        return reader.flatMap(Reader::delivered);
    }

    /** The publication that the slot's events go through. */
    public Optional<String> publication() {
        return reader.flatMap(Reader::publication).or(server::publication);
    }
}
