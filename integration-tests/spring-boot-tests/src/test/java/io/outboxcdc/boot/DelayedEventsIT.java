package io.outboxcdc.boot;

import io.micrometer.tracing.ScopedSpan;
import io.micrometer.tracing.Tracer;
import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The orders example's recipe for delayed events. */
@Tag("full")
class DelayedEventsIT {

    private static final Path RESOURCES = Path.of("../../examples/spring-boot-orders/src/main/resources");
    private static final String SCHEDULE = """
            INSERT INTO orders.delayed_event (due_at, aggregate_type, aggregate_id, event_type, payload)
            SELECT now() + ?::interval + n * interval '1 millisecond', ?, n % 20, 'Due', to_jsonb(n) FROM generate_series(1, ?) AS n""";

    private final String url = Postgres.newDatabase();
    private final JdbcTemplate database = Postgres.jdbc(url);
    private String publishDue;

    @BeforeEach
    void install() throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            SqlScripts.bundled().withoutSlot().applyTo(connection);
        }
        database.execute("CREATE SCHEMA orders; SET search_path = orders;"
                + Files.readString(RESOURCES.resolve("db/migration/V3__delayed_events.sql"))
                + Files.readString(RESOURCES.resolve("db/migration/V4__delayed_event_headers.sql"))
                + Files.readString(RESOURCES.resolve("db/migration/V5__delayed_event_ids.sql")));
        publishDue = Files.readString(RESOURCES.resolve("publish-due-events.sql"));
    }

    @Test
    void severalInstancesPublishEachDueEventOnceAndInOrder() {
        database.update(SCHEDULE, "-1 hour", "due", 3_000);
        database.update(SCHEDULE, "1 hour", "later", 10);
        Runnable instance = () -> {
            while (database.queryForObject("SELECT count(*) FROM orders.delayed_event", Integer.class) > 10) {
                database.update(publishDue);
            }
        };

        Stream.generate(() -> CompletableFuture.runAsync(instance, task -> new Thread(task).start()))
                .limit(4)
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(database.queryForList(
                        "SELECT payload::int FROM outbox ORDER BY aggregate_id::int, created_at, ctid", Integer.class))
                .isEqualTo(IntStream.rangeClosed(1, 3_000)
                        .boxed()
                        .sorted(Comparator.comparingInt(n -> n % 20))
                        .toList());
    }

    @Test
    void itNeitherWaitsForALockedAggregateNorPublishesAnEventThatIsBeingCancelled() throws SQLException {
        database.update(SCHEDULE, "-1 hour", "due", 3);
        try (Connection application = DriverManager.getConnection(url);
                Statement statement = application.createStatement()) {
            application.setAutoCommit(false);
            Outbox.create().lock(application, "due", "1");
            statement.execute("DELETE FROM orders.delayed_event WHERE aggregate_id = '2'");

            database.update(publishDue);
            application.commit();
        }
        database.update(publishDue);

        assertThat(database.queryForList("SELECT aggregate_id FROM outbox ORDER BY created_at", String.class))
                .containsExactly("3", "1");
    }

    @Test
    void anEventThatTheOutboxWouldRefuseCannotBeScheduled() {
        assertThatThrownBy(() -> database.update(SCHEDULE, "1 hour", "no topic", 1))
                .hasMessageContaining("aggregate_type_check");
    }

    /** Compiles the example's class here, so that it runs on each version of Spring Boot. The tests' pool has auto-commit off. */
    @Test
    void aTimeoutIsCommittedInItsTraceWithoutAutoCommit(@TempDir Path classes) throws Exception {
        String source = RESOURCES
                .resolveSibling("java/com/example/orders/Timeouts.java")
                .toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                Program.classPath(),
                                "-d",
                                classes.toString(),
                                source))
                .isZero();
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (var loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL(), RESOURCES.toUri().toURL()}, original)) {
            Thread.currentThread().setContextClassLoader(loader);
            assertTimeoutIsPublished(loader.loadClass("com.example.orders.Timeouts"));
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    private void assertTimeoutIsPublished(Class<?> type) {
        try (var context = Application.on(
                        url, Application.WITHOUT_JPA, "spring.flyway.enabled=false", "orders.reservation-timeout=0s")
                .sources(type)
                .run()) {
            Object timeouts = context.getBean(type);
            ScopedSpan span = context.getBean(Tracer.class).startScopedSpan("order");
            context.getBean(TransactionTemplate.class)
                    .executeWithoutResult(status -> ReflectionTestUtils.invokeMethod(timeouts, "start", 7L));
            span.end();

            assertThat(CompletableFuture.runAsync(
                            () -> ReflectionTestUtils.invokeMethod(timeouts, "publishDue"), Thread.ofPlatform()::start))
                    .succeedsWithin(Program.PATIENCE);

            assertThat(database.queryForObject("SELECT headers ->> 'traceparent' FROM outbox", String.class))
                    .contains(span.context().traceId());
        }
    }
}
