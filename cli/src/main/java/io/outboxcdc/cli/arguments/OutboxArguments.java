package io.outboxcdc.cli.arguments;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.model.Shard;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A pipeline's tables and slot, with options that override the connector's configuration. */
public final class OutboxArguments {
    @Mixin
    private PipelineArguments pipeline;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "Outbox table; repeatable (default: all tables of the connector, or public.outbox).")
    private List<String> tables = new ArrayList<>();

    @Option(
            names = "--slot",
            paramLabel = "SLOT",
            description = "Replication slot; repeatable (default: the connector's, or outbox, with all its shards).")
    private List<String> slots = new ArrayList<>();

    public OutboxArguments(Access access) {
        this.pipeline = new PipelineArguments(access);
    }

    public OutboxTables read() {
        return new OutboxTables(pipeline.read(), tables);
    }

    public void requireUpgraded(Connection connection, OutboxTables outbox) throws SQLException {
        pipeline.requireUpgraded(connection, outbox);
    }

    public List<String> slots(OutboxTables outbox) {
        return slots.isEmpty() ? List.of(Shard.of(outbox.slot()).base()) : slots;
    }

    public List<Divergence> divergences() {
        return pipeline.divergences();
    }

    public boolean isAtLeastOnce() {
        return pipeline.isAtLeastOnce();
    }
}
