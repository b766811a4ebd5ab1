package io.outboxcdc.admin.internal.read;

import io.outboxcdc.admin.deadletter.DeadLetterReader;
import io.outboxcdc.admin.inbox.ParkedMessages;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.PublicationFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.model.Shard;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Counts one database's unresolved dead letters and parked inbox messages. It has its own thread and connection, because a flood of
 * letters must not delay a sample. A count that cannot be read keeps its last value.
 */
public final class UnresolvedCounts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UnresolvedCounts.class);

    private final DatabaseTarget database;
    private final List<ConnectTarget> clusters;
    private final ReconnectingSession connection;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(work -> {
        Thread daemon = new Thread(work, "unresolved-counts");
        daemon.setDaemon(true);
        return daemon;
    });
    private final Map<String, TopicScanner> scanners = new HashMap<>();
    private final Map<String, DeadLetterReader> readers = new HashMap<>();
    private final Map<String, String> problems = new HashMap<>();
    private final Map<String, Map<String, Long>> letters = new ConcurrentHashMap<>();
    private volatile OptionalLong parked = OptionalLong.empty();
    private Future<?> reading = CompletableFuture.completedFuture(null);

    public UnresolvedCounts(DatabaseTarget database, List<ConnectTarget> clusters) {
        this.database = database;
        this.clusters = clusters;
        this.connection = new ReconnectingSession(database.jdbcUrl(), database);
    }

    /** Starts a read, unless one is running. */
    public synchronized void refresh(Map<String, PublicationFacts> bySlot) {
        if (reading.isDone() && !thread.isShutdown()) {
            reading = thread.submit(() -> read(bySlot));
        }
    }

    /** By slot and reason. */
    public Map<String, Map<String, Long>> letters() {
        return Map.copyOf(letters);
    }

    /** Empty until it was read. */
    public OptionalLong parked() {
        return parked;
    }

    @Override
    public synchronized void close() {
        if (thread.isShutdown()) {
            return;
        }
        thread.execute(() -> {
            connection.close();
            scanners.values().forEach(TopicScanner::close);
        });
        thread.shutdown();
        reading.cancel(true);
    }

    private void read(Map<String, PublicationFacts> bySlot) {
        attempt("parked messages", open -> {
            ParkedMessages messages = ParkedMessages.read(open);
            parked = OptionalLong.of(messages.total());
            return messages.unreadable().isEmpty()
                    ? ""
                    : "no access to " + messages.unreadable() + ". " + ParkedMessages.UNREADABLE_FIX;
        });
        for (ExpectedSlot slot : database.slots()) {
            PublicationFacts facts = bySlot.get(slot.slot());
            String name =
                    slot.connector().map(ExpectedSlot.ConnectorRef::cluster).orElse("");
            if (facts != null && facts.pipeline().configured()) {
                clusters.stream()
                        .filter(cluster ->
                                cluster.name().equals(name) && !cluster.kafka().isEmpty())
                        .forEach(cluster -> attempt(
                                "dead letters of slot " + slot.slot(),
                                open -> countLetters(open, slot, facts, cluster)));
            }
        }
    }

    private String countLetters(Connection open, ExpectedSlot slot, PublicationFacts facts, ConnectTarget cluster)
            throws SQLException {
        if (Shard.of(slot.slot()).follows(letters.keySet().stream())) {
            letters.put(slot.slot(), Map.of());
            return "";
        }
        try {
            TopicScanner kafka = scanners.computeIfAbsent(cluster.name(), first -> new TopicScanner(cluster.kafka()));
            letters.put(
                    slot.slot(),
                    readers.computeIfAbsent(slot.slot(), first -> new DeadLetterReader(kafka))
                            .unresolved(
                                    open, facts.tables(slot), facts.pipeline().deadLetterTopics()));
            return "";
        } catch (KafkaException e) {
            // The class stays the same between attempts; messages contain times.
            return Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName() + " from Kafka";
        }
    }

    /** Runs a query that returns its problem, if any, and logs each problem once. */
    private void attempt(String what, ReconnectingSession.Query<String> query) {
        Reading<String> result = connection.attempt(query);
        String problem = result.value().or(result::reason).orElse("");
        if (!problem.equals(problems.put(what, problem)) && !problem.isEmpty() && !thread.isShutdown()) {
            LOG.warn("Cannot count the {} in {}: {}", what, database, problem);
        }
    }
}
