package io.outboxcdc.monitor.inspect;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.verify.ConsumerProgress;
import io.outboxcdc.delivery.verify.EventLookup;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.TableName;

import java.io.PrintWriter;
import java.io.Writer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * How to read one monitored pipeline.
 *
 * @param slot its first shard; empty for a database that has only a relay or an inbox
 * @param timeout for a database's response, because a thread that waits for one cannot be interrupted
 */
record InspectedPipeline(
        Configuration configuration, DatabaseTarget database, Optional<SlotStatus> slot, Duration timeout) {
    private static final Duration GRACE = Duration.ofSeconds(3);

    /** {@code key} is a slot's {@link ExpectedSlot#pipelineKey()}, or the name of a database. */
    static Optional<InspectedPipeline> find(Configuration configuration, View view, String key, Duration timeout) {
        Optional<SlotStatus> slot = view.healthSample().slots().stream()
                .filter(each -> each.expected().pipelineKey().equals(key))
                .findFirst();
        String name = slot.map(found -> found.expected().database()).orElse(key);
        return configuration
                .database(name)
                .map(database -> new InspectedPipeline(configuration, database, slot, timeout));
    }

    /** The event's path, without the records' headers, which can hold users' data. */
    Map<String, Object> event(String id) throws InterruptedException {
        Properties client = new Properties();
        client.putAll(cluster().kafka());
        VerifyOptions options = VerifyOptions.of(
                address(database),
                OutboxTables.of(Optional.of(pipeline())),
                Optional.of(id),
                slots(),
                client,
                EventTopics.of(pipeline()),
                GRACE);
        List<DatabaseAddress> inboxes =
                configuration.databases().stream().map(this::address).toList();
        EventLookup.Result result = new EventLookup(
                        options, new ConsumerProgress(cluster().groups(), inboxes))
                .run(new ProgressLog(new PrintWriter(Writer.nullWriter())), false);
        return Map.of(
                "status", result.status().text(),
                "explanation", hints().complete(result.explanation()),
                "rows", result.rows(),
                "records",
                        result.records().stream()
                                .map(record -> Map.of(
                                        "topic",
                                        record.topic(),
                                        "partition",
                                        record.partition(),
                                        "offset",
                                        record.offset(),
                                        "timestamp",
                                        record.timestamp(),
                                        "reason",
                                        record.headers().getOrDefault(HeaderText.ERROR_REASON, "")))
                                .toList(),
                "groups", result.groups(),
                "notes", result.notes());
    }

    Connection connect() throws SQLException {
        return address(database).connect();
    }

    List<String> slots() {
        return slot.stream()
                .map(found -> Shard.of(found.expected().slot()).base())
                .toList();
    }

    /** Empty while the database cannot be read. */
    List<TableName> tables() {
        return slot.flatMap(found -> found.observation().publication().map(facts -> facts.tables(found.expected())))
                .orElse(List.of());
    }

    Pipeline pipeline() {
        return slot.flatMap(found -> found.observation().publication())
                .map(PublicationFacts::pipeline)
                .filter(Pipeline::configured)
                .orElseThrow(() -> new OperationException(
                        "The monitor cannot read the database or the connector's configuration. Use outboxctl."));
    }

    /** The shipped router stands in for one that is unknown, such as the relay's. */
    List<Router> routers() {
        return slot.flatMap(found -> found.observation().publication())
                .map(facts -> facts.pipeline().routers())
                .filter(routers -> !routers.isEmpty())
                .orElse(List.of(Router.SHIPPED));
    }

    ConnectTarget cluster() {
        return slot.map(SlotStatus::expected)
                .flatMap(configuration::clusterWithKafka)
                .orElseThrow(() -> new OperationException(
                        "This needs the slot's connector, and kafka.bootstrap.servers for its Connect cluster."));
    }

    CommandHints hints() {
        return slot.map(found -> CommandHints.of(found.expected())).orElse(new CommandHints(Map.of()));
    }

    private DatabaseAddress address(DatabaseTarget target) {
        return new DatabaseAddress(
                target.address().url().withDefault("socketTimeout", Long.toString(timeout.toSeconds())));
    }
}
