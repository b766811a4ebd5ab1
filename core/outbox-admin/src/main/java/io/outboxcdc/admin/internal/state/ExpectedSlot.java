package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;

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
        Set<String> accepted) {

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
        return database + "/" + Shard.of(slot).base();
    }

    public TableId tableId() {
        return TableId.parse(table);
    }

    /** The pipeline as far as the monitor's own configuration describes it. */
    public Pipeline assumedPipeline() {
        return declared.map(pipeline -> pipeline.assuming(slot, publication))
                .orElseGet(() -> Pipeline.withoutConnector(slot, publication));
    }
}
