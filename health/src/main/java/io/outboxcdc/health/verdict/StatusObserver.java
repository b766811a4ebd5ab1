package io.outboxcdc.health.verdict;

import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.metric.Measurements;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.read.UnresolvedCounts;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.state.Backlog;
import io.outboxcdc.health.state.InsertCount;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlot;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;
import io.outboxcdc.pipeline.postgres.slot.MonitorReport;
import io.outboxcdc.pipeline.postgres.slot.Presence;
import io.outboxcdc.pipeline.postgres.table.SupportingTables;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Samples one pipeline as the monitor does, until there is a verdict. Not thread-safe. */
public final class StatusObserver implements AutoCloseable {

    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How long a source may be unavailable before that is reported. */
    public static final Duration OUTAGE = Duration.ofSeconds(4);

    /** Faults that no stage shows. Advice on the configuration is left to {@code doctor}. */
    private static final Set<String> WARNINGS = Set.of(
            "HISTORY_DIVERGED",
            "KAFKA_ACL",
            "KAFKA_20734",
            "RETENTION_BLOCKED",
            "RETENTION_OVERDUE",
            SupportingTables.CODE);

    private static final int SAMPLES_PER_STATUS = 4;

    /** Slightly longer than it takes to recognize a stall. */
    private static final Duration SHORTEST_WAIT =
            Thresholds.USUAL.stalledAfter().plusSeconds(5);

    private static final Duration LONGEST_WAIT = Duration.ofMinutes(3);

    /** A pipeline's status. {@code backlog} and {@code rate}, the events written per second, cover all its shards. */
    public record Status(
            HealthReport health,
            List<SlotStatus> slots,
            Backlog backlog,
            Optional<Double> rate,
            List<Problem> warnings,
            List<String> notices) {

        public SlotStatus worstShard() {
            return Collections.max(
                    slots,
                    Comparator.comparing(HealthReport::ofShard)
                            .thenComparingDouble(slot -> slot.measures().lag().seconds()));
        }
    }

    private final Instant started = Instant.now();
    private final KafkaHistory kafka = new KafkaHistory();
    private final Map<String, List<Presence.Instance<MonitorReport>>> monitors = new HashMap<>();
    private final DatabaseAddress address;
    private final Sources sources;
    private final Sampler sampler;
    private final UnresolvedCounts counts;
    private final String firstShard;
    private Instant lastAvailable = started;
    private Optional<InsertCount> baseline = Optional.empty();
    private Duration defaultWait = SHORTEST_WAIT;
    private List<Misdirection> misdirections = List.of();
    private int samples;
    private int failures;

    /** Throws {@link IllegalArgumentException} or {@link UnidentifiedPipeline} if the request identifies no slot. */
    public StatusObserver(StatusRequest request) {
        Reading<Map<String, ConnectorFacts>> deployed = request.cluster()
                .map(cluster -> new ConnectReader(cluster, request.timeout().orElse(OUTAGE)).read())
                .orElse(Reading.known(Map.of()));
        deployed.reason().ifPresent(reason -> UnidentifiedPipeline.requireEvidence(request, reason));
        List<ExpectedSlot> slots = request.expectedSlots(deployed.value().orElse(Map.of()));
        address = request.database();
        DatabaseTarget database = new DatabaseTarget(
                StatusRequest.DATABASE,
                address.jdbcUrlWithoutPassword(),
                address.user(),
                address.password(),
                slots,
                Optional.empty(),
                readMonitors(slots).values().stream()
                        .flatMap(List::stream)
                        .flatMap(monitor -> monitor.report().map(MonitorReport::volumeBytes).stream())
                        .mapToLong(Long::longValue)
                        .min(),
                Optional.empty(),
                List.of());
        sources = new Sources(
                List.of(database),
                request.cluster().map(cluster -> cluster.watching(slots)).stream()
                        .toList(),
                request.timeout().orElse(ConnectReader.TIMEOUT));
        deployed.reason()
                .ifPresent(reason ->
                        sources.reportFailure(request.cluster().orElseThrow().name(), reason));
        sampler = new Sampler(Clock.systemUTC(), sources, List.of(database), Thresholds.USUAL, INTERVAL);
        firstShard = slots.get(0).key();
        counts = new UnresolvedCounts(database, slot -> slot.equals(slots.get(0)) ? request.kafka() : Map.of());
    }

    private Map<String, List<Presence.Instance<MonitorReport>>> readMonitors(List<ExpectedSlot> slots) {
        monitors.clear();
        try (Connection connection = address.connect(DatabaseAddress.BRIEF)) {
            for (ExpectedSlot slot : slots) {
                monitors.put(
                        slot.slot(), Presence.read(connection, MonitorReport.MONITOR, slot.tableId(), slot.slot()));
            }
            monitors.values().removeIf(List::isEmpty);
        } catch (SQLException e) {
            // The database's stage reports this failure.
        }
        return monitors;
    }

    /** The time in which the slots sampled so far either catch up or count as stalled. */
    public Duration defaultWait() {
        return Collections.min(List.of(defaultWait, LONGEST_WAIT));
    }

    /** Those of the latest sample. */
    public List<Misdirection> misdirections() {
        return misdirections;
    }

    /** Takes a sample, and returns a status if one is due. Slots have {@code wait} from the start to catch up, except in an outage.
     * If it {@code trustsMonitor}, fresh verdicts of a monitor end the wait. */
    public Optional<Status> sample(Duration wait, boolean trustsMonitor) {
        sources.database(StatusRequest.DATABASE).expireTableStatistics();
        HealthSample sampled = sampler.sample();
        if (trustsMonitor && !monitors.isEmpty()) {
            readMonitors(sampled.slots().stream().map(SlotStatus::expected).toList());
        }
        List<SlotStatus> adopted = sampled.slots().stream()
                .flatMap(slot ->
                        StoredVerdicts.adopt(
                                slot, monitors.getOrDefault(slot.expected().slot(), List.of()))
                                .stream())
                .toList();
        boolean settled = trustsMonitor && adopted.size() == sampled.slots().size();
        HealthSample healthSample = new HealthSample(
                sampled.time(),
                sampled.duration(),
                sampled.databases(),
                settled ? adopted : sampled.slots(),
                sampled.clusters(),
                sampled.unwatched(),
                sampled.misdirections());
        misdirections = healthSample.misdirections();
        kafka.take(healthSample);
        defaultWait = SHORTEST_WAIT.plus(healthSample.slots().stream()
                .map(slot -> slot.observation().cadence().confirmationDelay())
                .max(Comparator.naturalOrder())
                .orElseThrow());
        Observation first = healthSample.slots().get(0).observation();
        first.server().value().ifPresent(counts::refresh);
        Optional<InsertCount> inserts = first.outbox().flatMap(OutboxFacts::inserts);
        // The first sample may not know all tables yet.
        boolean atOnce = settled && !wait.isZero();
        if (++samples <= (atOnce ? 1 : 2)) {
            baseline = inserts;
        }
        boolean outage = isOutage(first);
        boolean decided = healthSample.slots().stream().allMatch(StatusObserver::isDecided)
                || healthSample.time().isAfter(started.plus(wait));
        if (!outage && (samples < (atOnce ? 2 : SAMPLES_PER_STATUS) || failures > 0 || !decided)) {
            return Optional.empty();
        }
        samples = 0;
        counts.await(outage ? Duration.ofMillis(400) : Duration.ofMinutes(10));
        if (!outage) {
            sources.awaitKafkaSettings(KafkaClients.TIMEOUT);
        }
        Backlog backlog = backlog();
        Map<String, Backlog> backlogs = new HashMap<>(counts.backlogs());
        backlogs.replaceAll((shard, own) -> backlog);
        List<AlertCondition> alerts = AlertCondition.of(
                healthSample,
                Measurements.of(healthSample, new Measurements.Extras(kafka)),
                Set.of(),
                (rule, labels) -> false);
        return Optional.of(new Status(
                HealthReport.of(healthSample, backlogs, alerts),
                healthSample.slots(),
                backlog,
                inserts.flatMap(now -> baseline.flatMap(now::perSecondSince)),
                warnings(healthSample),
                ServerAdvice.of(healthSample, Thresholds.USUAL.writerAge())));
    }

    /** See {@link Sampler#compared}. */
    public void compared(ExpectedSlot slot, ComparisonResult result) {
        sampler.compared(slot, result);
    }

    @Override
    public void close() {
        counts.close();
        sources.close();
    }

    private List<Problem> warnings(HealthSample healthSample) {
        Stream<Problem> own = healthSample.slots().stream()
                .flatMap(slot -> sampler.findings(slot.observation()).stream())
                .filter(finding -> finding.level() != Problem.Level.INFO && WARNINGS.contains(finding.code()))
                .distinct();
        List<String> slots = healthSample.slots().stream()
                .map(slot -> slot.expected().slot())
                .toList();
        boolean readable = healthSample.databases().get(0).reading().value().isPresent();
        List<Problem> unused = readable ? InactiveSlots.findings(address, slots, InactiveSlot::retainsWal) : List.of();
        return Stream.concat(own, unused.stream()).toList();
    }

    private Backlog backlog() {
        return Objects.requireNonNull(counts.backlogs().get(firstShard));
    }

    private boolean isOutage(Observation sample) {
        boolean down =
                sample.server().value().isEmpty() || sample.connectFailure().isPresent() || sample.isKafkaDown();
        failures = down || sample.kafkaFailure().isPresent() ? failures + 1 : 0;
        if (failures == 0) {
            lastAvailable = sample.now();
            // Without Connect, only a failed count of dead letters reveals a Kafka outage.
            return sample.kafka().isEmpty()
                    && samples >= SAMPLES_PER_STATUS
                    && backlog()
                            .deadLetters()
                            .filter(count -> count.value().isEmpty() && !count.equals(Backlog.NOT_COUNTED))
                            .isPresent();
        }
        // A new client can miss one timeout while Kafka is healthy.
        return (down || failures > 1) && sample.now().isAfter(lastAvailable.plus(OUTAGE));
    }

    private static boolean isDecided(SlotStatus slot) {
        Health health = HealthReport.ofShard(slot);
        return health == Health.FAILING
                || slot.observation().retention().isCostly()
                || slot.observation().isSlotReleased()
                || slot.finding().state() == SlotState.STALLED_DOWNSTREAM
                || (health != Health.UNKNOWN && !slot.measures().lag().atLeast());
    }
}
