package io.outboxcdc.pipeline.model;

import io.outboxcdc.sql.TableName;

import java.util.Optional;
import java.util.Set;

/**
 * A monitored slot.
 *
 * @param database its label in the configuration
 * @param connector empty if not monitored
 * @param declared the pipeline of a connector file, used until Connect reports the deployed one
 * @param accepted finding codes that raise no preflight alert
 */
public record ExpectedSlot(
        String database,
        String slot,
        String publication,
        String table,
        Optional<ConnectorRef> connector,
        boolean failoverRequired,
        Optional<Pipeline> declared,
        Set<String> accepted,
        Kind kind) {

    /** Why a slot is watched, which decides the checks that apply. */
    public enum Kind {
        /** Configured or registered, with the checks of an outbox. */
        OUTBOX,
        /** The default slot of a configuration that names none. It is watched only if something refers to it. */
        ASSUMED,
        /** Configured, but it serves no outbox. */
        PLAIN,
        /** Only found on the server: it may be dropped, and the monitor takes no action for it. */
        DISCOVERED
    }

    public ExpectedSlot(
            String database,
            String slot,
            String publication,
            String table,
            Optional<ConnectorRef> connector,
            boolean failoverRequired,
            Optional<Pipeline> declared,
            Set<String> accepted) {
        this(database, slot, publication, table, connector, failoverRequired, declared, accepted, Kind.OUTBOX);
    }

    public static ExpectedSlot discovered(String database, String slot) {
        return new ExpectedSlot(
                database,
                slot,
                "outbox",
                "public.outbox",
                Optional.empty(),
                false,
                Optional.empty(),
                Set.of(),
                Kind.DISCOVERED);
    }

    public ExpectedSlot as(Kind other) {
        return new ExpectedSlot(
                database, slot, publication, table, connector, failoverRequired, declared, accepted, other);
    }

    public boolean servesOutbox() {
        return kind == Kind.OUTBOX || kind == Kind.ASSUMED;
    }

    public boolean isDiscovered() {
        return kind == Kind.DISCOVERED;
    }

    /** Whether its client is known to be a connector, and not a standby, a subscription or another program. */
    public boolean isReadByConnector() {
        return servesOutbox() || connector.isPresent();
    }

    /** A connector in one of the watched Connect clusters. */
    public record ConnectorRef(String cluster, String name) {

        @Override
        public String toString() {
            return cluster + "/" + name;
        }
    }

    /** Unique among the monitored slots. */
    public String key() {
        return database + "/" + slot;
    }

    /** The same for all shards of a pipeline. */
    public String pipelineKey() {
        return isDiscovered() ? key() : database + "/" + Shard.of(slot).base();
    }

    public TableName tableId() {
        return TableName.parse(table);
    }

    /** The pipeline as far as the monitor's own configuration describes it. */
    public Pipeline assumedPipeline() {
        return declared.map(pipeline -> pipeline.assuming(slot, publication))
                .orElseGet(() -> Pipeline.withoutConnector(slot, publication));
    }
}
