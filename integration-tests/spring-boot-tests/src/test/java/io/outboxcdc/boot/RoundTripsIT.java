package io.outboxcdc.boot;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.transaction.annotation.Transactional;

import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** What the inbox costs on a network, beside a plain transactional listener. Each effect is one statement. */
class RoundTripsIT extends ListenerFixture {

    private static final int ROUND_SIZE = Integer.getInteger("round.size", 5_000);

    record Call(int roundTrips, long nanos, long cpuNanos) {}

    /** A rate, and what one message costs the listener's thread and PostgreSQL. */
    record Cost(double rate, double threadMicros, double databaseMicros, long walBytes) {
        @Override
        public String toString() {
            return "%.0f messages/s, CPU %.0f us in Java and %.0f in PostgreSQL, %d bytes of WAL"
                    .formatted(rate, threadMicros, databaseMicros, walBytes);
        }
    }

    static class Listeners extends Recording {
        private final List<Call> calls = Collections.synchronizedList(new ArrayList<>());

        @Transactional
        @KafkaListener(id = "plain", groupId = TOPIC + "-plain", topics = TOPIC, autoStartup = "false")
        public void plain(String payload) {
            effect(payload);
            called();
        }

        /** The least that deduplication costs: a claim, without order per key, retries, stored offsets or a commit guard. */
        @Transactional
        @KafkaListener(id = "claiming", groupId = TOPIC + "-claiming", topics = TOPIC, autoStartup = "false")
        public void claiming(ConsumerRecord<String, String> record) {
            jdbc.update(FullInbox.CLAIM, record.topic(), UUID.randomUUID().toString());
            effect(record.value());
            called();
        }

        @KafkaListener(
                id = "listener",
                groupId = TOPIC,
                topics = TOPIC,
                autoStartup = "false",
                containerFactory = INBOX)
        public void listener(String payload) {
            effect(payload);
            called();
        }

        void insert(Connection connection) throws SQLException {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO effect VALUES ('')")) {
                insert.execute();
            }
            called();
        }

        List<Call> calls() {
            return calls;
        }

        private void called() {
            // Reading the CPU time is a system call, so only the calls at the ends of a round do it.
            boolean isEnd = calls.isEmpty() || calls.size() == ROUND_SIZE - 1;
            long cpu = isEnd ? ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() : 0;
            calls.add(new Call(RoundTripSockets.countOfThisThread(), System.nanoTime(), cpu));
        }
    }

    /** With one record per poll, so that whatever a poll costs is counted too. */
    @ParameterizedTest
    @Tag("ci")
    @ValueSource(strings = {Application.WITHOUT_JPA, "spring.autoconfigure.exclude="})
    void theInboxAddsOneRoundTripToATransaction(String manager) throws Exception {
        startWith(Duration.ZERO, 1, manager);
        fill(40);

        assertThat(usualRoundTrips(consume("plain", 40, 1))).isEqualTo(2);
        List<String> inboxes = HAS_INBOX_CONSUMER ? List.of("listener", "consumer") : List.of("listener");
        assertThat(inboxes).map(name -> usualRoundTrips(consume(name, 40, 1))).containsOnly(3);
        assertThat(column("SELECT max(next_offset) FROM inbox_offset GROUP BY consumer"))
                .hasSameSizeAs(inboxes)
                .containsOnly("40");

        Listeners listeners = context.getBean(Listeners.class);
        listeners.calls().clear();
        for (int i = 0; i < 40; i++) {
            Inbox.of("once").handleOnce(context.getBean(DataSource.class), "m" + i, listeners::insert);
        }
        assertThat(usualRoundTrips(listeners.calls())).isEqualTo(3);
    }

    @Test
    @Tag("full")
    void aLargePollSharesItsRoundTrips() {
        assumeTrue(HAS_INBOX_CONSUMER);
        startWith(Duration.ZERO, 1, Application.WITHOUT_JPA);
        fill(600);

        assertThat(usualRoundTrips(consume("consumer", 600, 600))).isOne();
        assertThat(column("SELECT count(*) FROM effect")).containsExactly("600");
    }

    @Test
    @Tag("benchmark")
    void printsTheRatesAtTwoMilliseconds() {
        startWith(Duration.ofMillis(2), 100, Application.WITHOUT_JPA);
        for (String round : List.of("Warm-up", "Round 1", "Round 2", "Round 3")) {
            fill(500);
            double plain = rate(consume("plain", 500, 100));
            double listener = rate(consume("listener", 500, 100));
            double consumer = rate(consume("consumer", 500, 100));
            System.out.printf(
                    "%s: plain %.0f messages/s; times that: listener %.2f, InboxConsumer %.2f%n",
                    round, plain, listener / plain, consumer / plain);
        }
    }

    /**
     * The listeners take turns to go first. The first four rounds only warm up the JIT compiler. The inbox starts with a week's claims
     * at two messages a second.
     */
    @Test
    @Tag("benchmark")
    void printsTheRatesBesideTheDatabase() {
        // The inbox always waits for its commit, so the plain listener must too.
        database.execute(
                "ALTER DATABASE " + column("SELECT current_database()").get(0) + " SET synchronous_commit = on");
        startWith(Duration.ZERO, 500, Application.WITHOUT_JPA);
        FullInbox.fill(database, topic);
        List<String> listeners = new ArrayList<>(List.of("plain", "claiming", "listener"));
        Map<String, List<Double>> ratios = new TreeMap<>();
        for (int round = -3; round <= 6; round++) {
            burst(ROUND_SIZE, 1_000);
            Collections.rotate(listeners, 1);
            Map<String, Cost> costs = new TreeMap<>();
            listeners.forEach(name -> costs.put(name, measure(name)));
            for (String name : costs.keySet()) {
                double ratio = costs.get(name).rate() / costs.get("plain").rate();
                System.out.printf(
                        "%s, %s: %.2f; %s%n", round < 1 ? "Warm-up" : "Round " + round, name, ratio, costs.get(name));
                if (round > 0) {
                    ratios.computeIfAbsent(name, _ -> new ArrayList<>()).add(ratio);
                }
            }
        }
        ratios.forEach((name, each) ->
                System.out.printf("Median, %s: %.2f of the plain listener's rate%n", name, Timings.median(each)));
    }

    private Cost measure(String listener) {
        String start = column("SELECT pg_current_wal_insert_lsn()").getFirst();
        Duration before = backendsCpu();
        List<Call> calls = consume(listener, ROUND_SIZE, 500);
        Duration backends = backendsCpu().minus(before);
        long wal = database.queryForObject("SELECT pg_current_wal_insert_lsn() - ?::pg_lsn", Long.class, start);
        long thread = calls.getLast().cpuNanos - calls.getFirst().cpuNanos;
        return new Cost(
                rate(calls), thread / 1e3 / ROUND_SIZE, backends.toNanos() / 1e3 / ROUND_SIZE, wal / ROUND_SIZE);
    }

    private Duration backendsCpu() {
        return database
                .queryForList(
                        "SELECT pid FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()",
                        Long.class)
                .stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .flatMap(backend -> backend.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    private static double rate(List<Call> calls) {
        return (calls.size() - 1) * 1e9 / (calls.get(calls.size() - 1).nanos - calls.get(0).nanos);
    }

    private void startWith(Duration roundTrip, int recordsPerPoll, String manager) {
        start(
                Listeners.class,
                manager,
                "spring.datasource.url=" + RoundTripSockets.url(url, roundTrip),
                "spring.kafka.consumer.auto-offset-reset=earliest",
                "spring.kafka.consumer.max-poll-records=" + recordsPerPoll);
    }

    private void fill(int messages) {
        IntStream.range(0, messages).parallel().forEach(key -> place("k" + key % 100, "book"));
    }

    private List<Call> consume(String contender, int messages, int recordsPerPoll) {
        Listeners listeners = context.getBean(Listeners.class);
        listeners.calls().clear();
        Runnable stop;
        if (contender.equals("consumer")) {
            InboxConsumer consumer = InboxConsumer.builder(
                            topic + "-consumer",
                            context.getBean(DataSource.class),
                            (connection, message) -> listeners.insert(connection))
                    .kafka(
                            "bootstrap.servers",
                            context.getEnvironment().getRequiredProperty("spring.kafka.bootstrap-servers"))
                    .kafka("max.poll.records", Integer.toString(recordsPerPoll))
                    .topics(topic)
                    .build();
            new Thread(consumer).start();
            stop = consumer::close;
        } else {
            MessageListenerContainer container = Objects.requireNonNull(
                    context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainer(contender));
            container.start();
            stop = container::stop;
        }
        try {
            eventually(() -> assertThat(listeners.calls().size()).isEqualTo(messages));
        } finally {
            stop.run();
        }
        return List.copyOf(listeners.calls());
    }

    /** The median between two calls, which leaves out the periodic failover check and the pool's validation. */
    private static int usualRoundTrips(List<Call> calls) {
        return IntStream.range(1, calls.size())
                .map(i -> calls.get(i).roundTrips - calls.get(i - 1).roundTrips)
                .sorted()
                .toArray()[calls.size() / 2];
    }
}
