package io.outboxcdc.health.read;

import io.outboxcdc.health.state.Backlog;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.binding.PipelineIdentity;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.kafka.FirstContact;
import io.outboxcdc.pipeline.kafka.KafkaAcls;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.model.TransformChain;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.pipeline.postgres.table.ParkedMessages;
import io.outboxcdc.service.Daemons;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.SupportingTable;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.WAITING;

/**
 * Counts one database's unresolved dead letters, held aggregates and parked inbox messages. It has its own thread and connection, because a flood of
 * letters must not delay a sample. A count that cannot be read keeps its last value.
 */
public final class UnresolvedCounts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UnresolvedCounts.class);

    private volatile DatabaseTarget database;
    private final Function<ExpectedSlot, Map<String, String>> kafka;
    private final ReconnectingSession connection;
    private final SuffixSearch search = new SuffixSearch();
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("unresolved-counts"));
    private final Map<Map<String, String>, TopicScanner> scanners = new HashMap<>();
    private final Map<String, DeadLetterReader> readers = new HashMap<>();
    private final Map<String, String> problems = new HashMap<>();
    private final Map<String, Map<String, Long>> letters = new ConcurrentHashMap<>();
    private final Map<String, Reading<Long>> lettersByPipeline = new ConcurrentHashMap<>();
    private final Map<String, Reading<Long>> parkedByPipeline = new ConcurrentHashMap<>();
    private final Map<String, Duration> waitByPipeline = new ConcurrentHashMap<>();
    private final Map<String, Reading<HeldCount>> heldByPipeline = new ConcurrentHashMap<>();
    private final Map<String, HeldCount> held = new ConcurrentHashMap<>();
    private volatile OptionalLong parked = OptionalLong.empty();
    private volatile List<TableName> parkedInboxes = List.of();
    private volatile Future<?> reading = CompletableFuture.completedFuture(null);

    /** {@code kafka} gives the client settings for a slot's dead letters, or none. */
    public UnresolvedCounts(DatabaseTarget database, Function<ExpectedSlot, Map<String, String>> kafka) {
        this.database = database;
        this.kafka = kafka;
        this.connection = new ReconnectingSession(database.jdbcUrl(), database);
    }

    public synchronized void watch(List<ExpectedSlot> slots) {
        database = database.watching(slots);
        Set<String> names = slots.isEmpty()
                ? Set.of("")
                : slots.stream().map(ExpectedSlot::slot).collect(Collectors.toSet());
        letters.keySet().removeIf(slot -> !slot.isEmpty() && !names.contains(slot));
        held.keySet().retainAll(names);
    }

    /** Starts a read, unless one is running. */
    public synchronized void refresh(ServerFacts server) {
        if (reading.isDone() && !thread.isShutdown()) {
            reading = thread.submit(() -> read(server));
        }
    }

    /** Waits for the running read. */
    public void await(Duration atMost) {
        Poll.until(reading::isDone, atMost);
    }

    /** The latest results by {@link ExpectedSlot#key()}, and for the whole database by its name. */
    public Map<String, Backlog> backlogs() {
        Map<String, Backlog> all = new HashMap<>();
        all.put(database.name(), backlog(database.name(), false));
        database.slots()
                .forEach(slot -> all.put(
                        slot.key(), backlog(slot.key(), !kafka.apply(slot).isEmpty())));
        return all;
    }

    /** The unresolved dead letters, by slot and reason. The slot's name is empty for those of the polling relay. */
    public Map<String, Map<String, Long>> letters() {
        return Map.copyOf(letters);
    }

    /** The held aggregates, by slot. The slot's name is empty for a database that has only a relay. */
    public Map<String, HeldCount> held() {
        return Map.copyOf(held);
    }

    /** The number of parked messages; empty until the first read. */
    public OptionalLong parked() {
        return parked;
    }

    /** The longest wait of an inbox message that is not parked; empty until the first read. */
    public Optional<Duration> inboxWait() {
        return Optional.ofNullable(waitByPipeline.get(database.name()));
    }

    public List<TableName> parkedInboxes() {
        return parkedInboxes;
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

    private Backlog backlog(String key, boolean withKafka) {
        return new Backlog(
                withKafka
                        ? Optional.of(lettersByPipeline.getOrDefault(key, Backlog.NOT_COUNTED))
                        : Optional.ofNullable(lettersByPipeline.get(key)),
                parkedByPipeline.getOrDefault(key, Backlog.NOT_COUNTED),
                heldByPipeline.getOrDefault(key, Reading.known(HeldCount.NONE)),
                waitByPipeline.getOrDefault(key, Duration.ZERO));
    }

    private void read(ServerFacts server) {
        Map<String, PublicationFacts> bySlot = server.publications();
        // Count held aggregates first, because the verdict can become healthy as soon as the parked messages are
        // counted.
        countHeld(bySlot);
        if (server.relay().isPresent()) {
            countRelayLetters();
        } else {
            letters.remove("");
        }
        Reading<ParkedMessages> messages = connection.attempt(ParkedMessages::read);
        messages.value().ifPresent(found -> {
            waitByPipeline.put(database.name(), found.longestWait(Set.of()));
            parked = OptionalLong.of(found.total());
            parkedInboxes = found.counts().stream()
                    .map(ParkedMessages.Count::inbox)
                    .distinct()
                    .toList();
        });
        parkedByPipeline.put(
                database.name(), logged("parked messages", messages.flatMap(found -> ParkedCount.of(found, Set.of()))));
        List<String> schemas =
                messages.value().filter(ParkedMessages::isEmpty).isPresent() ? List.of() : outboxSchemas();
        for (ExpectedSlot slot : database.slots()) {
            Set<String> foreign = new HashSet<>(schemas);
            Optional.ofNullable(bySlot.get(slot.slot()))
                    .map(facts -> facts.tables(slot))
                    .orElse(List.of(slot.tableId()))
                    .forEach(table -> foreign.remove(table.schema()));
            messages.value().ifPresent(found -> waitByPipeline.put(slot.key(), found.longestWait(foreign)));
            parkedByPipeline.put(slot.key(), messages.flatMap(found -> ParkedCount.of(found, foreign)));
        }
        for (ExpectedSlot slot : database.slots()) {
            PublicationFacts facts = bySlot.get(slot.slot());
            if (slot.connector().isEmpty() && countKeptRows(slot)) {
                continue;
            }
            // A connector names its dead-letter topics, so its configuration must be known.
            if (facts != null
                    && !kafka.apply(slot).isEmpty()
                    && (facts.pipeline().configured() || slot.connector().isEmpty())) {
                lettersByPipeline.put(
                        slot.key(),
                        logged(
                                "dead letters of slot " + slot.slot(),
                                connection
                                        .attempt(open -> countLetters(open, slot, facts))
                                        .flatMap(count -> count)));
            }
        }
    }

    /**
     * Counts a Debezium Server pipeline's dead letters by the rows that retention keeps for them. Returns false for other
     * pipelines.
     */
    private boolean countKeptRows(ExpectedSlot slot) {
        TableName outbox = slot.tableId();
        Reading<Boolean> usesServer = connection.attempt(open ->
                OutboxStore.probe(open, outbox, SupportingTable.SERVER_OFFSET).exists());
        if (!usesServer.value().orElse(false)) {
            return false;
        }
        Reading<Long> count =
                connection.attempt(open -> Sql.number(open, "SELECT count(*) FROM " + KEPT_ROW.sql(open, outbox)));
        count.value().ifPresent(rows -> letters.put(slot.slot(), Map.of("UNKNOWN", rows)));
        lettersByPipeline.put(slot.key(), logged("dead letters of slot " + slot.slot(), count));
        return true;
    }

    /** Counts the polling relay's dead letters by the rows that it keeps for them, since its topics are unknown. */
    private void countRelayLetters() {
        Reading<Optional<Long>> count = connection.attempt(open -> {
            CatalogReader catalog = new CatalogReader(open);
            List<Long> counts = new ArrayList<>();
            for (TableName outbox : search.outboxes(new OutboxStores(open), RELAY)) {
                if (catalog.isOfRelay(outbox)
                        && OutboxStore.probe(open, outbox, KEPT_ROW).isReadable()) {
                    counts.add(Sql.number(open, "SELECT count(*) FROM " + KEPT_ROW.sql(open, outbox)));
                }
            }
            return counts.stream().reduce(Long::sum);
        });
        count.value()
                .ifPresent(total -> total.ifPresentOrElse(
                        rows -> {
                            letters.put("", rows == 0 ? Map.of() : Map.of("UNKNOWN", rows));
                            lettersByPipeline.put(database.name(), Reading.known(rows));
                        },
                        () -> letters.remove("")));
    }

    /** Counts the held aggregates. The total of all shards is reported under the first one, as with dead letters. */
    private void countHeld(Map<String, PublicationFacts> bySlot) {
        if (database.slots().isEmpty()) {
            putHeld(
                    database.name(),
                    "",
                    connection.attempt(
                            open -> HoldTables.of(open, search.outboxes(new OutboxStores(open), WAITING), false)
                                    .count(open, List.of())));
        }
        for (ExpectedSlot slot : database.slots()) {
            PublicationFacts facts = bySlot.get(slot.slot());
            if (facts != null && !Shard.of(slot.slot()).follows(held.keySet().stream())) {
                putHeld(
                        slot.key(),
                        slot.slot(),
                        connection.attempt(open -> HoldTables.among(
                                        open,
                                        facts.holdViews(),
                                        _ -> true,
                                        facts.pipeline().requiresHolds())
                                .count(open, List.of(slot.slot()))));
            }
        }
    }

    private List<String> outboxSchemas() {
        return connection
                .attempt(open -> search.outboxes(new OutboxStores(open), SLOT))
                .value()
                .orElse(List.of())
                .stream()
                .map(TableName::schema)
                .toList();
    }

    private void putHeld(String key, String slot, Reading<HeldCount> count) {
        heldByPipeline.put(key, count);
        count.value().ifPresent(known -> held.put(slot, known));
    }

    private Reading<Long> countLetters(Connection open, ExpectedSlot slot, PublicationFacts facts) throws SQLException {
        if (Shard.of(slot.slot()).follows(letters.keySet().stream())) {
            letters.put(slot.slot(), Map.of());
            return Reading.known(0L);
        }
        try {
            if (!readers.containsKey(slot.slot())) {
                FirstContact.requireReachable(kafka.apply(slot));
                Optional<Misdirection> wrong =
                        PipelineIdentity.ofKafka(open, List.of(slot.slot()), facts.tables(slot), kafka.apply(slot));
                if (wrong.isPresent()) {
                    return Reading.unknown(wrong.get().message());
                }
            }
            TopicScanner scanner = scanners.computeIfAbsent(kafka.apply(slot), TopicScanner::new);
            List<String> topics =
                    facts.pipeline().configured() ? facts.pipeline().deadLetterTopics() : DeadLetters.usualTopics(slot);
            Map<String, Long> byReason = readers.computeIfAbsent(slot.slot(), first -> new DeadLetterReader(scanner))
                    .unresolved(open, facts.tables(slot), topics);
            TransformChain chain = facts.pipeline().chain();
            // Lists the topics only if the name of the dead-letter topic is uncertain.
            Optional<String> doubt =
                    chain.deadLetterDoubt(Set.of()).flatMap(any -> chain.deadLetterDoubt(scanner.topics()));
            if (byReason.isEmpty() && doubt.isPresent()) {
                letters.remove(slot.slot());
                return Reading.unknown("not checked, because " + doubt.get());
            }
            letters.put(slot.slot(), byReason);
            return Reading.known(
                    byReason.values().stream().mapToLong(Long::longValue).sum());
        } catch (KafkaException e) {
            // Report only the exception's class. Its message contains times, so every attempt would look like a new
            // problem.
            return Reading.unknown(Objects.requireNonNullElse(e.getCause(), e)
                            .getClass()
                            .getSimpleName() + " from Kafka"
                    + KafkaAcls.missing(kafka.apply(slot), e).map(". "::concat).orElse(""));
        }
    }

    /** Logs each problem once. */
    private Reading<Long> logged(String what, Reading<Long> count) {
        String problem = count.reason().orElse("");
        if (!problem.equals(problems.put(what, problem)) && !problem.isEmpty() && !thread.isShutdown()) {
            LOG.warn("Cannot count the {} in {}: {}", what, database, problem);
        }
        return count;
    }
}
