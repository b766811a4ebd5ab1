package io.outboxcdc.it;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.audit.Audit;
import io.outboxcdc.operations.verify.KafkaTopicLog;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Audits the pipeline {@code outbox} or its shards while a test disturbs it, and remembers every finding that would have paged. */
public final class BackgroundAudit implements AutoCloseable {

    private final LocalStack stack;
    private final DatabaseAddress database;
    private final Audit audit;
    private final Set<String> alarms = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    private volatile long checkpoint;
    private volatile long verified;
    private volatile String failure = "";

    @SuppressWarnings("FutureReturnValueIgnored") // A round catches its own failures.
    public BackgroundAudit(LocalStack stack, PostgresAddress postgres) {
        this.stack = stack;
        this.database = new DatabaseAddress(PostgresUrl.parse(postgres.jdbcUrl(), Map.of()));
        this.audit = new Audit(database, "outbox", Audit.SMALL_TABLE_BYTES);
        thread.scheduleWithFixedDelay(this::round, 0, 1, TimeUnit.SECONDS);
        await().atMost(RepairPipeline.SOON)
                .untilAsserted(() -> assertThat(checkpoint).as(failure).isPositive());
    }

    /** The audit has compared all rows so far, and has never reported one. */
    public void assertNoAlarm() throws SQLException {
        try (Connection connection = database.connect()) {
            long xid = Sql.number(connection, "SELECT pg_current_xact_id()");
            await().atMost(RepairPipeline.SOON)
                    .untilAsserted(() -> assertThat(checkpoint).as(failure).isGreaterThan(xid));
        }
        assertThat(alarms).isEmpty();
        assertThat(verified).isPositive();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void round() {
        try (Connection connection = database.connect()) {
            Pipeline pipeline = Pipeline.of(
                    new ConnectClient(stack.connectUrl(), Optional.empty(), Optional.empty(), Duration.ofSeconds(10))
                            .config(stack.connect().connectors().iterator().next())
                            .orElseThrow());
            audit.round(
                    pipeline, () -> new KafkaTopicLog(Map.of("bootstrap.servers", stack.bootstrapServers()), pipeline));
            alarms.addAll(Sql.texts(connection, "SELECT state || ' ' || event_id FROM outbox_audit_event"));
            verified = Sql.number(connection, "SELECT max(verified) FROM outbox_audit_mark");
            checkpoint = Sql.number(connection, "SELECT max(before_xid) FROM outbox_audit_mark");
        } catch (SQLException | RuntimeException e) {
            failure = e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
