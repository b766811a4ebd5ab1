package io.outboxcdc.monitor;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.state.AcceptedFilter;
import io.outboxcdc.health.state.InsertCount;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.KeptSession;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.sql.TableName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Repeats the audit of one pipeline. Other threads may only call {@link #obstacle} and {@link #delays}. */
final class AuditLoop {

    private static final Predicate<TableName> ALL = outbox -> true;
    private static final Predicate<TableName> NONE = ALL.negate();

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.audit");
    private static final Duration MAX_EXTENDED_PAUSE = Duration.ofMinutes(1);

    private final DatabaseTarget database;
    private final List<ExpectedSlot> shards;
    private final Configuration configuration;
    private final Duration interval;
    private final Supplier<HealthSample> healthSample;
    private final Audit audit;
    private final KeptSession session;
    private final IdleRounds idle;
    private final AuditLog log;
    private final long begin = System.nanoTime();
    private volatile Predicate<TableName> delayed = ALL;

    AuditLoop(
            DatabaseTarget database,
            List<ExpectedSlot> shards,
            Configuration configuration,
            Duration interval,
            Supplier<HealthSample> healthSample) {
        this.database = database;
        this.shards = shards;
        this.configuration = configuration;
        this.interval = interval;
        this.healthSample = healthSample;
        this.audit = new Audit(database.address(), shards.get(0).slot(), Audit.SMALL_TABLE_BYTES);
        this.session = new KeptSession(database.address().url(), audit::connect);
        this.idle = new IdleRounds(InstantSource.system(), interval);
        this.log = new AuditLog(shards.get(0).key(), this::log);
    }

    /** Runs a round, and returns the pause before the next. */
    Duration run() throws InterruptedException {
        // A sample establishes that the connector reads this database.
        if (healthSample.get().databases().isEmpty()) {
            return Duration.ofMillis(100);
        }
        long started = System.nanoTime();
        delayed = attempt(Duration.ofNanos(started - begin));
        // Slow rounds, such as scans of a table without an index, must not keep the database busy.
        long took = Math.min(System.nanoTime() - started, MAX_EXTENDED_PAUSE.toNanos());
        return Duration.ofNanos(Math.max(interval.toNanos(), took));
    }

    void disconnect() {
        session.close();
    }

    /** Whether the outbox must keep its rows until a later round. */
    boolean delays(String label, TableName outbox) {
        return database.name().equals(label) && delayed.test(outbox);
    }

    Optional<String> obstacle() {
        return log.obstacle();
    }

    /** Closing the monitor interrupts a round, which is no failure. */
    private void log(Level level, String message) {
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        if (level == Level.WARN) {
            LOG.warn(message);
        } else {
            LOG.info(message);
        }
    }

    /** Returns the outboxes whose retention must wait. Shards share their routing, so the configuration of any shard will do. */
    private Predicate<TableName> attempt(Duration uptime) throws InterruptedException {
        Predicate<TableName> outboxes = ALL;
        try {
            boolean connectAnswers = true;
            for (ExpectedSlot shard : shards) {
                ConnectTarget cluster = configuration.clusterWithKafka(shard).orElseThrow();
                Optional<ClusterStatus> sampled = healthSample.get().cluster(cluster.name());
                connectAnswers &=
                        sampled.flatMap(status -> status.reading().value()).isPresent();
                Optional<Pipeline> pipeline = sampled.filter(status -> hasConnector(status, shard))
                        .flatMap(status -> cluster.deployed(shard));
                if (pipeline.isPresent()) {
                    outboxes = pipeline.get()::isOutbox;
                    boolean ran = round(shard, pipeline.get(), cluster);
                    log.succeeded();
                    return ran ? NONE : outboxes;
                }
            }
            log.lacksConnector(
                    connectAnswers ? "its connector is not deployed" : "Kafka Connect cannot be read", uptime);
            // Another program may read the slot, as Debezium Server does.
            return connectAnswers ? NONE : ALL;
        } catch (ConnectRestException e) {
            log.lacksConnector(Audit.describe(e), uptime);
            return ALL;
        } catch (SQLException | RuntimeException e) {
            idle.reset();
            log.failed(Audit.describe(e));
            return Audit.isImpossible(e) ? NONE : outboxes;
        }
    }

    private static boolean hasConnector(ClusterStatus cluster, ExpectedSlot shard) {
        return shard.connector()
                .map(connector -> cluster.lastKnown().get(connector.name()))
                .isPresent();
    }

    /** Returns whether the round could run, or was needless. */
    private boolean round(ExpectedSlot shard, Pipeline pipeline, ConnectTarget cluster)
            throws SQLException, InterruptedException {
        HealthSample sample = healthSample.get();
        Supplier<TopicLog> kafka = () -> new KafkaTopicLog(cluster.kafka(), pipeline);

        Optional<Set<String>> filters = AcceptedFilter.of(
                shard,
                sample.lastKnown(shard).map(server -> server.publications().get(shard.slot())));
        IdleRounds.Step step = filters.isPresent() ? step(sample, shard, pipeline, kafka) : IdleRounds.Step.ROUND;
        if (step == IdleRounds.Step.RENEW_MARK) {
            session.use(audit::renewMark);
        }
        if (step != IdleRounds.Step.ROUND) {
            return true;
        }
        session.use(connection -> {
            AddressCheck.refuse(AddressCheck.ofKafka(
                    connection, OutboxTables.of(Optional.of(pipeline)), List.of(shard.slot()), cluster.kafka()));
            // Without the filter, the rows that it excludes would be reported missing.
            if (filters.isPresent()) {
                audit.round(connection, pipeline, filters.get()::contains, kafka);
            }
        });
        return filters.isPresent();
    }

    private IdleRounds.Step step(HealthSample sample, ExpectedSlot shard, Pipeline pipeline, Supplier<TopicLog> kafka)
            throws InterruptedException {
        ServerFacts server = sample.database(database.name())
                .flatMap(status -> status.reading().value())
                .orElse(null);
        if (server == null) {
            return IdleRounds.Step.ROUND;
        }
        Optional<InsertCount> inserts =
                Optional.ofNullable(server.outboxes().get(shard.slot())).flatMap(OutboxFacts::inserts);
        AuditFacts facts = server.audits().get(shard.slot());
        if (inserts.isEmpty() || facts == null) {
            return IdleRounds.Step.ROUND;
        }
        IdleRounds.Source source =
                new IdleRounds.Source(pipeline, server.started(), inserts.get().rows());
        return idle.next(source, facts, sample.time().minus(sample.duration()), () -> {
            try (TopicLog topics = kafka.get()) {
                return topics.ranges(EventTopics.of(pipeline), needed -> false);
            }
        });
    }
}
