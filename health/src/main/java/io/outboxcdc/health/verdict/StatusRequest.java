package io.outboxcdc.health.verdict;

import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.model.SlotNames;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pipeline that {@code outboxctl status} is asked about.
 *
 * @param kafka client settings; empty if Kafka is not given
 * @param timeout for a response from Connect
 */
public record StatusRequest(
        DatabaseAddress database,
        Optional<ConnectTarget> cluster,
        Map<String, String> kafka,
        String connector,
        Optional<String> slot,
        Optional<String> table,
        Optional<Duration> timeout,
        Set<String> accepted) {

    static final String DATABASE = "main";
    private static final String DEFAULT = "outbox";

    /** All shards, unless the connector or slot names one. */
    List<ExpectedSlot> expectedSlots(Map<String, ConnectorFacts> deployed) {
        Optional<Pipeline> pipeline = ConnectorFacts.withShards(deployed, connector).stream()
                .findFirst()
                .map(ConnectorFacts::pipeline);
        if (pipeline.filter(Pipeline::readsBinlog).isPresent()) {
            throw new IllegalArgumentException(
                    "This command needs PostgreSQL, but connector " + connector + " reads MySQL or MariaDB.");
        }
        String name = slot.or(() -> pipeline.isPresent() ? pipeline.get().slot() : SlotNames.usualSlot(connector))
                .orElseThrow(this::unidentified);
        boolean oneShard = Shard.of(connector).isPartial();
        List<String> slots = List.of(name);
        String outbox = table.orElse(DEFAULT);
        try (Connection connection = database.connect(DatabaseAddress.BRIEF)) {
            if (!oneShard) {
                slots = new ShardReader(connection)
                        .slots(List.of(slot.orElse(Shard.of(name).base())));
            }
            if (table.isEmpty()) {
                outbox = outbox(new CatalogReader(connection), pipeline, slots.get(0));
            }
        } catch (SQLException e) {
            // The database stage reports this failure.
            slots = oneShard
                    ? slots
                    : Shard.of(name).all().stream().map(Shard::slot).toList();
        }
        List<ExpectedSlot> expected = new ArrayList<>();
        for (String each : slots) {
            String reader = oneShard ? connector : Shard.of(each).connector(connector);
            expected.add(new ExpectedSlot(
                    DATABASE,
                    each,
                    each,
                    outbox,
                    cluster.map(found -> new ExpectedSlot.ConnectorRef(found.name(), reader)),
                    false,
                    reader.equals(connector) ? pipeline : pipeline.map(found -> found.ofShard(Shard.of(each))),
                    accepted));
        }
        return expected;
    }

    /** The slot's outbox table. The default table counts only for the default slot, or if nothing names another. */
    private String outbox(CatalogReader catalog, Optional<Pipeline> pipeline, String slotName) throws SQLException {
        if (pipeline.isEmpty() && Shard.of(slotName).base().equals(DEFAULT)) {
            return DEFAULT;
        }
        List<TableName> published =
                catalog.publishedTables(pipeline.flatMap(Pipeline::publication).orElse(slotName));
        if (pipeline.isEmpty() && slot.isEmpty() && published.isEmpty()) {
            throw unidentified();
        }
        if (published.contains(TableName.parse(DEFAULT)) && !routesOnlyOthers(pipeline, published)) {
            return DEFAULT;
        }
        Stream<TableName> tables = pipeline.isEmpty()
                ? published.stream()
                : Stream.concat(
                        catalog.outboxTables(pipeline.get()).stream().map(CatalogTable::id),
                        pipeline.get().namedTables().stream());
        return tables.findFirst().map(TableName::sql).orElse(DEFAULT);
    }

    private static boolean routesOnlyOthers(Optional<Pipeline> pipeline, List<TableName> published) {
        return pipeline.filter(found -> !found.isOutbox(TableName.parse(DEFAULT))
                        && published.stream().anyMatch(found::isOutbox))
                .isPresent();
    }

    private IllegalArgumentException unidentified() {
        return new IllegalArgumentException("Cannot read the slot name of connector " + connector
                + " from Kafka Connect. Check --connect-url and --connector, or pass --slot and --table."
                + InactiveSlots.findings(database, List.of(), any -> true).stream()
                        .map(finding -> "\n" + finding)
                        .collect(Collectors.joining()));
    }
}
