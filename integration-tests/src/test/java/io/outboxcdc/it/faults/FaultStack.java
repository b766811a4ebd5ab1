package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SqlDatabase;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StackWorker;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.awaitility.Awaitility.await;

/** One stack for the trials of a class, and what they do to it. */
final class FaultStack implements SqlDatabase, AutoCloseable {

    private static final double TRANSACTIONS_PER_SECOND = 250;
    private static final Aggregate ORDER = new Aggregate("order", "o1");
    private static final Duration DEPLOYMENT = Duration.ofMinutes(3);

    private final Profile profile;
    private final OutboxPipeline pipeline;

    private FaultStack(Profile profile, OutboxPipeline pipeline) {
        this.profile = profile;
        this.pipeline = pipeline;
    }

    static FaultStack start(Profile profile) {
        return start(profile, StackSize.ONE_EACH);
    }

    static FaultStack start(Profile profile, StackSize size) {
        return start(profile, TestHome.options().withSize(size), GivenDatabaseConsent.NONE);
    }

    /** For millions of events: with the compiler that a worker has in production, at the price of slower starts. */
    static FaultStack startForThroughput(Profile profile) {
        return start(profile, TestHome.options().withJvms(JvmProfile.THROUGHPUT), GivenDatabaseConsent.NONE);
    }

    static FaultStack startForThroughput(PostgresAddress database, Profile profile) {
        return start(
                profile,
                TestHome.options().withJvms(JvmProfile.THROUGHPUT).withGivenPostgres(database),
                new GivenDatabaseConsent(true, false));
    }

    /** On a server of the test, which gets the outbox. */
    static FaultStack startOn(PostgresAddress database, Profile profile) {
        return start(profile, TestHome.options().withGivenPostgres(database), new GivenDatabaseConsent(true, false));
    }

    /** With a root folder of the test's own. */
    static FaultStack startIn(Path home, Profile profile, StackSize size) {
        return start(profile, StackOptions.of(home).withSize(size), GivenDatabaseConsent.NONE);
    }

    private static FaultStack start(Profile profile, StackOptions options, GivenDatabaseConsent consent) {
        FaultStack stack = new FaultStack(
                profile,
                OutboxPipeline.startWithoutConnector(
                        options.withWorkerSettings(profile.workerSettings()), consent, StartupProgress.SILENT));
        try {
            // RUNNING alone would let a test alter the connector before it reads, and take the former task for the
            // altered one.
            stack.deployAnew(Map.of());
            return stack;
        } catch (RuntimeException e) {
            stack.close();
            throw e;
        }
    }

    Trial trial(String name) throws SQLException {
        return trial(name, TRANSACTIONS_PER_SECOND);
    }

    Trial trial(String name, double transactionsPerSecond) throws SQLException {
        return Trial.start(stack(), name, profile, transactionsPerSecond);
    }

    /** A trial with the same fault again and again. */
    Outcome repeat(String name, int rounds, Trial.Fault fault) throws Exception {
        try (Trial trial = trial(name)) {
            for (int round = 0; round < rounds; round++) {
                trial.fault(fault);
            }
            return trial.finish();
        }
    }

    Trial trialBeforeEventsFlow(String name) throws SQLException {
        return Trial.startBeforeEventsFlow(stack(), name, profile, TRANSACTIONS_PER_SECOND);
    }

    Trial trialWithoutLoad(String name) throws SQLException {
        return Trial.withoutLoad(stack(), name, profile);
    }

    LocalStack stack() {
        return pipeline.stack();
    }

    StackProcess worker() {
        return stack().connectProcess();
    }

    StackProcess broker() {
        return stack().kafkaProcess();
    }

    List<StackProcess> brokers() {
        return stack().brokers();
    }

    StackProcess postgres() {
        return stack().postgresProcess().orElseThrow();
    }

    /** Lets the connector reach the database by way of the wire. Returns when the new task does. */
    void deployBehind(Wire wire) {
        deployAnew(Map.of("database.hostname", "127.0.0.1", "database.port", Integer.toString(wire.port())));
    }

    /** Puts the profile's file with other values for some settings. Returns when the new task reads the slot. */
    void deployAnew(Map<String, String> others) {
        startAnew(() -> put(others));
    }

    /** Without waiting for what becomes of it. */
    void put(Map<String, String> others) {
        stack().connect().put(OutboxPipeline.CONNECTOR, profile.configuration(others));
    }

    /** The worker that runs the connector's task, as Connect has it. */
    StackWorker workerOfTheTask() {
        return stack().workers().stream()
                .filter(worker -> worker.process().isAlive() && worker.rest().isReady())
                .findFirst()
                .flatMap(worker -> worker.rest().status(OutboxPipeline.CONNECTOR))
                .flatMap(status -> stack().workers().stream()
                        .filter(worker -> worker.runsTaskOf(status))
                        .findFirst())
                .orElseThrow(() -> new IllegalStateException("No worker says whose the task is."));
    }

    /** Returns when the new task reads the slot. */
    void restartConnector() {
        startAnew(() -> stack().connect().restart(OutboxPipeline.CONNECTOR, false));
    }

    private void startAnew(Runnable request) {
        ConnectCalls.startTask(stack(), request, DEPLOYMENT);
    }

    /** Waits until nobody reads the slot, if there is one. */
    void awaitNoReader() {
        await().atMost(DEPLOYMENT)
                .until(() -> text("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'outbox' AND active")
                        .equals("0"));
    }

    /** Writes WAL without events, and waits until the slot and the stored offset are at a keepalive after it. */
    void awaitQuietOffset() throws SQLException {
        execute("SELECT pg_current_xact_id()");
        awaitConfirmed();
        await().atMost(DEPLOYMENT)
                .until(() -> ConnectCalls.offsets(stack().connect(), OutboxPipeline.CONNECTOR)
                        .orElse("")
                        .contains(OffsetKey.QUIET_SINCE.key));
    }

    /** Waits until the slot has confirmed past all that was written before this call. */
    void awaitConfirmed() throws SQLException {
        new OutboxTable(stack().postgres()).awaitConfirmed(DEPLOYMENT);
    }

    /** Waits until the offset stays at or after the slot for a while: a worker that wakes up learns late that it has lost its task. */
    void awaitSettledOffset(StackWorker asked) {
        ConnectReader offsets = TrialMonitor.reader(asked.url());
        await().atMost(DEPLOYMENT).during(Duration.ofSeconds(10)).until(() -> {
            Lsn confirmed =
                    Lsn.parse(text("SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'outbox'"));
            return storedOffset(offsets)
                    .filter(offset -> !confirmed.isAfter(offset))
                    .isPresent();
        });
    }

    private static Optional<Lsn> storedOffset(ConnectReader connect) {
        return connect.read()
                .value()
                .map(all -> all.get(OutboxPipeline.CONNECTOR))
                .flatMap(connector -> connector.offset().value())
                .flatMap(Function.identity())
                .flatMap(ConnectorOffset::farthest);
    }

    /** What {@code outboxctl verify} says of a stack that was {@linkplain #startOn started on} a server of the test. */
    VerifyRun verify(Path folder) throws Exception {
        List<String> options = new ArrayList<>(List.of("--grace", DEPLOYMENT.toSeconds() + "s"));
        if (profile == Profile.AT_LEAST_ONCE) {
            options.add("--at-least-once");
        }
        return VerifyRun.of(stack(), folder, options.toArray(String[]::new));
    }

    Connection open() throws SQLException {
        Connection connection = stack().postgres().connect();
        connection.setAutoCommit(false);
        return connection;
    }

    @Override
    public Connection connect() throws SQLException {
        return stack().postgres().connect();
    }

    /** Inserts rows of one aggregate in the caller's transaction; their ids, in order. */
    static List<UUID> insert(Connection connection, String aggregateType, String aggregateId, int rows)
            throws SQLException {
        List<UUID> ids = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet inserted = statement.executeQuery("""
                        INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload)
                        SELECT gen_random_uuid(), '%s', '%s', 'Changed',
                               jsonb_build_object('n', n, 'text', repeat('x', 200))
                        FROM generate_series(1, %d) AS n RETURNING id""".formatted(aggregateType, aggregateId, rows))) {
            while (inserted.next()) {
                ids.add(inserted.getObject(1, UUID.class));
            }
        }
        return ids;
    }

    /** Transactions of one aggregate, one after the other, of two statements with two events each. */
    static void write(PostgresAddress database, Trial trial, int transactions) throws SQLException {
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            for (int n = 0; n < transactions; n++) {
                List<UUID> first = insert(connection, ORDER.type(), ORDER.id(), 2);
                List<UUID> second = insert(connection, ORDER.type(), ORDER.id(), 2);
                connection.commit();
                trial.committed(ORDER, first);
                trial.committed(ORDER, second);
            }
        }
    }

    static StackProcess leaderOf(LocalStack stack, String topic) throws Exception {
        try (Admin admin = TestStacks.admin(stack.bootstrapServers())) {
            // A topic that was just made is not known to each broker yet.
            TopicDescription found = await().atMost(SOON)
                    .ignoreExceptionsMatching(e -> e.getCause() instanceof UnknownTopicOrPartitionException)
                    .until(
                            () -> admin.describeTopics(List.of(topic))
                                    .allTopicNames()
                                    .get()
                                    .get(topic),
                            Objects::nonNull);
            return stack.brokers().get(found.partitions().get(0).leader().id() - 1);
        }
    }

    static void killAndStart(StackProcess part) {
        part.kill();
        part.start();
    }

    static void freeze(StackProcess part, int seconds) throws InterruptedException {
        part.freeze();
        Thread.sleep(seconds * 1000L);
        part.thaw();
    }

    @Override
    public void close() {
        pipeline.close();
    }
}
