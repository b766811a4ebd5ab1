package io.outboxcdc.it.inbox;

import com.zaxxer.hikari.HikariDataSource;
import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.client.inbox.InboxConsumerBuilder;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.client.inbox.RetryPolicy;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A handler that breaks its session, thread or transaction, or blocks, does not harm other messages. */
@Tag("full")
class UnrulyMessagesIT extends ConsumerFixture {

    private static final String STORED = """
            INSERT INTO inbox_message (consumer, message_id, lane, topic, record_partition, record_offset, record_time,
                header_names, header_values, state, attempts)
            SELECT '%1$s', lane || '/' || n, md5(lane::text)::uuid, '%1$s', 0, n, now(), '{}', '{}',
                CASE n WHEN 1 THEN 'parked' ELSE 'waiting' END, CASE n WHEN 1 THEN 1 ELSE 0 END
            FROM generate_series(1, 2) AS lane, generate_series(1, 60000) AS n ORDER BY lane, n""";

    /** What a query gets whose temporary files have filled the volume. */
    private static final String FULL_OF_TEMPORARY_FILES = """
            DO $$ BEGIN
                RAISE 'could not write to file "base/pgsql_tmp/pgsql_tmp7.0": No space left on device' USING ERRCODE = 'disk_full';
            END $$""";

    @Test
    void whateverAHandlerDoesToItsSessionOrThreadOnlyItsKeyWaits() throws Exception {
        AtomicBoolean unruly = new AtomicBoolean(true);
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (unruly.get()) {
                misbehave(connection, message.id());
            }
        };
        try (Running consumer = consume(handler)) {
            send(11, 3);

            awaitNoLag();
            awaitEffects(2 * 3 + 9);
            assertThat(stack.waiting(name)).hasSize(18).doesNotContain("k0/2", "k10/2");
            await().atMost(SOON).until(() -> consumer.counts().failures() > 27);

            unruly.set(false);
            awaitEffects(11 * 3);
            assertThat(consumer.isAlive()).isTrue();
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    private static void misbehave(Connection connection, String id) throws Exception {
        switch (id) {
            case "k1/2" -> execute(connection, "SELECT pg_terminate_backend(pg_backend_pid())");
            case "k2/2" -> throw new Error("not implemented");
            case "k3/2" -> throw new StackOverflowError();
            case "k4/2" -> {
                if (Thread.currentThread().getName().contains("worker")) {
                    throw new InterruptedException("by a time limit of the handler's own");
                }
                throw new IllegalStateException("until a worker has it");
            }
            case "k5/2" -> {
                if (Thread.currentThread().getName().contains("worker")) {
                    Thread.currentThread().interrupt();
                }
                throw new IllegalStateException("and leaves an interrupt behind");
            }
            case "k6/2" -> execute(connection, FULL_OF_TEMPORARY_FILES);
            case "k7/2" -> throw new OutOfMemoryError("a message that is too large for this process");
            case "k8/2" -> throw new WordlessException();
            case "k9/2" -> {
                IllegalStateException first = new IllegalStateException("first");
                first.initCause(new IllegalArgumentException("second", first));
                throw first;
            }
            default -> {}
        }
    }

    /** Its text is made of something that is not there. */
    private static final class WordlessException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new NullPointerException("order");
        }

        @Override
        public synchronized Throwable getCause() {
            throw new NullPointerException("cause");
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** A pool hands the connection out again as the handler has left it. */
    @Test
    void aHandlerThatDropsItsSessionsPrivilegesBlocksNoOtherMessage() throws Exception {
        stack.execute("CREATE ROLE tenant");
        stack.execute("GRANT INSERT ON effect TO tenant");
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().startsWith("k1/")) {
                execute(connection, "SET ROLE tenant");
            } else if (message.id().equals("k2/3")) {
                execute(connection, "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY");
            }
        };
        try (HikariDataSource pool = InboxStack.pool(stack.jdbcUrl())) {
            pool.setMaximumPoolSize(2);
            try (Running consumer = consume(pool, handler)) {
                for (int n = 1; n <= 5; n++) {
                    for (int key = 0; key < 4; key++) {
                        stack.send(name, "k" + key, n);
                    }
                    stack.flush();
                    awaitEffects(4L * n);
                }
                assertThat(consumer.counts().databaseTroubles()).isZero();
            }
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    /** As a query does that takes more memory than the machine has. The server is away when the failure is to be noted. */
    @Test
    void aMessageThatBringsTheServerDownLeavesTimeToOthers() throws Exception {
        othersAreHandledWhileOneMessageBringsTheServerDown(builder -> builder);
    }

    /** Here workers meet it, who must not begin with the same messages each time that the server is back. */
    @Test
    void aStoredMessageThatBringsTheServerDownLeavesTimeToOthers() throws Exception {
        othersAreHandledWhileOneMessageBringsTheServerDown(InboxConsumerBuilder::storeFirst);
    }

    private void othersAreHandledWhileOneMessageBringsTheServerDown(UnaryOperator<InboxConsumerBuilder> more)
            throws Exception {
        AtomicBoolean deadly = new AtomicBoolean(true);
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().equals("k1/1") && deadly.get()) {
                crash(connection);
            }
        };
        send(3, 2);
        try (HikariDataSource pool = InboxStack.pool(stack.jdbcUrl())) {
            pool.setConnectionTimeout(250);
            RetryPolicy slow = RetryPolicy.forever().withDelays(Duration.ofSeconds(10), Duration.ofSeconds(10));
            try (Running consumer = consume(pool, handler, builder -> more.apply(builder.retry(slow)))) {
                await().atMost(SOON).until(() -> consumer.counts().handled() == 4);
                deadly.set(false);
                await().atMost(SOON).until(() -> consumer.counts().handled() == 6);
            }
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    /** SIGKILL to the session's process has PostgreSQL end all others and recover. */
    private static void crash(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
            row.next();
            ProcessHandle.of(row.getLong(1)).orElseThrow().destroyForcibly();
        }
        execute(connection, "SELECT pg_sleep(60)");
    }

    /** Refused, or, where it is hidden, seen before the commit: without its claim a message is lost, or comes twice. */
    @Test
    void aHandlerThatEndsTheTransactionHarmsNoOtherMessage() throws Exception {
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            switch (message.id()) {
                case "k1/2" -> execute(connection, "COMMIT");
                case "k2/2" -> execute(connection, "ROLLBACK");
                case "k3/2" -> execute(connection, "SELECT 1; ROLLBACK");
                default -> {}
            }
        };
        send(6, 3);
        try (Running consumer = consume(handler)) {
            awaitNoLag();
            awaitEffects(3 * 3 + 3);
            await().atMost(SOON).until(() -> consumer.counts().failures() > 9);
            assertThat(stack.waiting(name)).containsExactlyInAnyOrder("k1/2", "k1/3", "k2/2", "k2/3", "k3/2", "k3/3");
            assertThat(stack.effects(name)).isEqualTo(3 * 3 + 3);
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    /** All in one poll, so that the claims of the others are there when a handler commits, and one of them fails behind it. */
    @Test
    void aCommitInAHandlersSqlCommitsNoOtherMessage() throws Exception {
        String together = name + "-together";
        stack.createTopic(together, 1);
        for (int n = 1; n <= 3; n++) {
            for (int key = 0; key < 6; key++) {
                stack.send(together, "k" + key, n);
            }
        }
        stack.flush();

        for (boolean storeFirst : new boolean[] {false, true}) {
            String consumerName = name + (storeFirst ? "-stored" : "-direct");
            try (Running consumer = Running.start(
                    stack,
                    consumerName,
                    together,
                    hidingCommits(new Effects(consumerName)),
                    builder -> (storeFirst ? builder.storeFirst() : builder).retry(QUICK))) {
                await().atMost(SOON).until(() -> consumer.counts().failures() > 9 && stack.effects(consumerName) >= 9);
                assertThat(stack.effects(consumerName)).isEqualTo(9);
                assertThat(stack.waiting(consumerName))
                        .hasSize(9)
                        .allMatch(id -> id.startsWith("k1") || id.startsWith("k2") || id.startsWith("k3"));
                assertThat(consumer.counts().databaseTroubles()).isZero();
            }
            assertThat(stack.keysOutOfOrder(consumerName)).isEmpty();
        }
    }

    private static MessageHandler hidingCommits(Effects effects) {
        AtomicBoolean failed = new AtomicBoolean();
        return (connection, message) -> {
            effects.handle(connection, message);
            switch (message.id()) {
                case "k1/1" -> execute(connection, "/* invoice */ COMMIT");
                case "k2/1" -> execute(connection, "SELECT 1; COMMIT AND CHAIN");
                case "k3/1" -> {
                    try {
                        execute(connection, "SELECT 1; COMMIT");
                    } catch (SQLException swallowed) {
                        effects.handle(connection, message);
                    }
                }
                case "k4/1" -> {
                    if (!failed.getAndSet(true)) {
                        throw new IllegalStateException("once");
                    }
                }
                default -> {}
            }
        };
    }

    /** Nobody can tell its interrupt from one that is to end the consumer, but the next consumer must get further. */
    @Test
    void aMessageWhoseHandlerIsInterruptedEndsOneConsumerAndNotTheNext() throws Exception {
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().equals("k1/2")) {
                throw new InterruptedException("by a time limit of the handler's own");
            }
        };
        send(3, 3);
        try (Running first = consume(handler)) {
            await().atMost(SOON).until(() -> !first.isAlive());
        }
        try (Running next = consume(handler)) {
            awaitNoLag();
            awaitEffects(2 * 3 + 1);
            assertThat(stack.waiting(name)).containsExactly("k1/2", "k1/3");
            assertThat(next.isAlive()).isTrue();
        }
    }

    /** As the guide has it: the role's {@code lock_timeout} makes a failure of a handler that would wait. */
    @Test
    void withALockTimeoutALockedRowBlocksOnlyItsKey() throws Exception {
        stack.execute("CREATE TABLE held (id int)");
        stack.execute("INSERT INTO held VALUES (1)");
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().equals("k1/2")) {
                execute(connection, "UPDATE held SET id = 2");
            }
        };
        try (HikariDataSource pool = InboxStack.pool(stack.jdbcUrl());
                Connection somebody = stack.pool().getConnection()) {
            pool.setConnectionInitSql("SET lock_timeout = '1s'");
            somebody.setAutoCommit(false);
            execute(somebody, "SELECT * FROM held FOR UPDATE");
            send(3, 3);
            try (Running consumer = consume(pool, handler)) {
                awaitNoLag();
                awaitEffects(2 * 3 + 1);
                assertThat(consumer.counts().databaseTroubles()).isZero();

                somebody.rollback();
                awaitEffects(3 * 3);
            }
        }
    }

    /** Else nobody would have them until {@code max.poll.interval.ms} is over, five minutes. */
    @Test
    void aClosingConsumerReleasesItsPartitionsWhileAHandlerStillRuns() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        Effects effects = new Effects(name);
        Running ending = consume(
                (connection, message) -> {
                    effects.handle(connection, message);
                    busy.countDown();
                    done.await();
                },
                builder -> builder.storeFirst());
        send(1, 1);
        busy.await();
        CompletableFuture<Void> closing = CompletableFuture.runAsync(ending::close, Thread.ofPlatform()::start);
        try (Running next = consume(effects)) {
            stack.send(name, "other", 1);
            stack.flush();
            await().atMost(SOON).until(() -> next.counts().handled() > 0);
            assertThat(stack.effects(name, "other")).containsExactly("1");
            assertThat(ending.isAlive()).isTrue();
        } finally {
            done.countDown();
        }
        await().atMost(SOON).until(closing::isDone);
        awaitEffects(2);
    }

    @Test
    void aRecordFromTheEndOfTimeWaitsLikeAnyOther() throws Exception {
        String late = name + "-late";
        stack.createTopic(new NewTopic(late, 1, (short) 1)
                .configs(Map.of(TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE))));
        for (String key : List.of("a", "b")) {
            ProducerRecord<byte[], byte[]> record =
                    new ProducerRecord<>(late, 0, Long.MAX_VALUE, key.getBytes(UTF_8), "1".getBytes(UTF_8));
            record.headers().add("id", key.getBytes(UTF_8));
            stack.send(record);
        }
        stack.flush();
        AtomicBoolean once = new AtomicBoolean();
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().equals("a") && !once.get()) {
                once.set(message.offset() == 0
                        && Thread.currentThread().getName().contains("worker"));
                throw new IllegalStateException("until a worker has it");
            }
        };
        try (Running consumer = Running.start(stack, name, late, handler, builder -> builder.retry(QUICK))) {
            awaitEffects(2);
            assertThat(consumer.counts().databaseTroubles()).isZero();
        }
    }

    @Test
    void messagesThatWaitForAParkedOneDoNotBlockOtherKeys() throws Exception {
        stack.execute(STORED.formatted(name));
        stack.execute("ANALYZE inbox_message");

        try (Running consumer = consume(new Effects(name), builder -> builder.storeFirst())) {
            send(3, 5);
            awaitEffects(15);
            assertThat(consumer.counts().handled()).isEqualTo(15);
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    /** Otherwise, each restart of a service would wait for minutes or need a kill. */
    @Test
    void aConsumerEndsBetweenTwoMessagesWhenHandlersAreSlow() throws Exception {
        Effects effects = new Effects(name);
        AtomicBoolean slow = new AtomicBoolean(true);
        AtomicInteger begun = new AtomicInteger();
        MessageHandler handler = (connection, message) -> {
            begun.incrementAndGet();
            if (slow.get()) {
                Thread.sleep(500);
            }
            effects.handle(connection, message);
        };
        send(10, 20);
        try (Running consumer = consume(handler)) {
            await().atMost(SOON).until(() -> begun.get() > 0);
        }
        assertThat(begun).hasValueLessThan(200);

        slow.set(false);
        try (Running consumer = consume(handler)) {
            awaitEffects(200);
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    /** They are due again before each of them had its turn, so there would always be one. */
    @Test
    void keysThatFailSlowlyLeaveTimeToOthers() throws Exception {
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            if (message.keyText().orElseThrow().startsWith("slow")) {
                Thread.sleep(200);
                throw new IllegalStateException("a call that ran into its time limit");
            }
            effects.handle(connection, message);
        };
        for (int i = 0; i < 10; i++) {
            stack.send(name, "slow" + i, 1);
        }
        stack.flush();
        try (Running consumer = consume(handler, builder -> builder.storeFirst())) {
            await().atMost(SOON).until(() -> consumer.counts().failures() > 20);
            send(20, 5);
            awaitEffects(100);
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    /** Its time is then an hour further away than any delay. */
    @Test
    void aMessageThatFailedBeforeTheDatabasesClockWasSetBackIsTriedAtOnce() throws Exception {
        AtomicBoolean broken = new AtomicBoolean(true);
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (broken.get()) {
                throw new IllegalStateException("not yet");
            }
        };
        RetryPolicy slow = RetryPolicy.forever().withDelays(Duration.ofMinutes(10), Duration.ofMinutes(10));
        send(2, 2);
        try (Running consumer = consume(handler, builder -> builder.retry(slow))) {
            awaitNoLag();
            assertThat(stack.waiting(name)).hasSize(4);

            broken.set(false);
            stack.execute("UPDATE inbox_message SET next_attempt_at = next_attempt_at + interval '1 hour',"
                    + " stored_at = stored_at + interval '1 hour' WHERE consumer = '" + name + "'");
            awaitEffects(4);
            assertThat(consumer.counts().failures()).isEqualTo(2);
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    @Test
    void manyLargeMessagesThatWaitAreNotReadAtOnce() throws Exception {
        AtomicBoolean arriving = new AtomicBoolean(true);
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            if (arriving.get()) {
                throw new IllegalStateException("until all are there");
            }
            effects.handle(connection, message);
        };
        String half = "0".repeat(500_000);
        for (int n = 1; n <= 60; n++) {
            stack.send(name, "k", InboxStack.id("k", n), half + n);
        }
        stack.flush();

        try (Running consumer = consume(handler, builder -> builder.storeFirst())) {
            await().atMost(SOON).until(() -> consumer.counts().stored() == 60);
            arriving.set(false);
            awaitEffects(60);
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
        assertThat(stack.query(
                        "SELECT max(together) <= 33 FROM (SELECT count(*) AS together FROM effect WHERE consumer = '"
                                + name + "' GROUP BY xmin::text) AS transactions"))
                .containsExactly("t");
    }

    @Test
    void slowHandlersOfDifferentKeysWorkSideBySide() throws Exception {
        AtomicInteger now = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            most.accumulateAndGet(now.incrementAndGet(), Math::max);
            effects.handle(connection, message);
            Thread.sleep(500);
            now.decrementAndGet();
        };
        send(8, 2);
        try (Running consumer = consume(handler, builder -> builder.storeFirst().workers(4))) {
            awaitEffects(16);
            assertThat(consumer.counts().failures()).isZero();
        }
        assertThat(most).hasValue(4);
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    /** The group takes its partitions away meanwhile, by either of Kafka's protocols. */
    @Test
    void aPoolThatIsEmptyForLongerThanThePollIntervalCostsNothingButTime() throws Exception {
        List<Running> consumers = new ArrayList<>();
        try (HikariDataSource pool = InboxStack.pool(stack.jdbcUrl())) {
            List<Connection> taken = new ArrayList<>();
            for (int i = 0; i < pool.getMaximumPoolSize(); i++) {
                taken.add(pool.getConnection());
            }
            for (String protocol : List.of("classic", "consumer")) {
                consumers.add(new Running(InboxConsumer.builder(name + protocol, pool, new Effects(name + protocol))
                        .kafka("bootstrap.servers", stack.bootstrapServers())
                        .kafka("group.protocol", protocol)
                        .kafka("max.poll.interval.ms", "1000")
                        .topics(name)
                        .retry(QUICK)
                        .build()));
            }
            send(5, 10);
            for (Running consumer : consumers) {
                await().atMost(SOON).until(() -> consumer.counts().databaseTroubles() > 6);
            }
            for (Connection connection : taken) {
                connection.close();
            }

            for (String protocol : List.of("classic", "consumer")) {
                await(protocol).atMost(SOON).until(() -> stack.effects(name + protocol) == 50);
                assertThat(stack.keysOutOfOrder(name + protocol)).isEmpty();
            }
            assertThat(consumers).allMatch(Running::isAlive);
            consumers.forEach(Running::close);
        }
    }
}
