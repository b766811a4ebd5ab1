package io.outboxcdc.health.metric;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.SlotStatus.Measures;
import io.outboxcdc.health.state.Failover;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Mismatch.Skipped;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.OpenWriter;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.SlotFacts.Walsender;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.GroupLag;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.pipeline.postgres.table.AuditFacts.Progress;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Computes a sample's metrics. Every configured series is always present. */
public final class Measurements {

    private static final double INFINITE = Double.POSITIVE_INFINITY;
    private static final double MILLIS = 1000;

    private final HealthSample healthSample;
    private final Extras extras;
    private final List<Measurement> all = new ArrayList<>();

    /** The label values of the slot, database, cluster or connector being measured. */
    private List<String> labels = List.of();

    /** Values from outside the sample. {@code upkeep} is by database. */
    public record Extras(
            long samples, ActionCounts actions, KafkaHistory watch, Map<String, MaintenanceCounts> upkeep) {

        /** For a caller that neither acts nor runs maintenance. */
        public Extras(KafkaHistory watch) {
            this(0, new ActionCounts(Map.of(), Map.of(), Map.of()), watch, Map.of());
        }
    }

    private Measurements(HealthSample healthSample, Extras extras) {
        this.healthSample = healthSample;
        this.extras = extras;
    }

    public static List<Measurement> of(HealthSample healthSample, Extras extras) {
        Measurements measurements = new Measurements(healthSample, extras);
        healthSample.slots().forEach(measurements::slot);
        healthSample.databases().forEach(measurements::database);
        healthSample.clusters().forEach(measurements::cluster);
        measurements.monitor();
        return List.copyOf(measurements.all);
    }

    private void slot(SlotStatus status) {
        String name = status.expected().slot();
        labels = List.of(status.expected().database(), name);
        for (SlotState state : SlotState.values()) {
            add(
                    Metric.STATE,
                    List.of(labels.get(0), name, state.name()),
                    state == status.finding().state() ? 1 : 0);
        }
        Measures measures = status.measures();
        Observation sample = status.observation();
        Optional<SlotFacts> facts = measures.facts();
        Optional<Walsender> walsender = facts.flatMap(SlotFacts::walsender);
        Optional<ServerFacts> server = healthSample.lastKnown(status.expected());
        flag(Metric.PRESENT, facts.isPresent());
        flag(Metric.DISCOVERED, status.expected().isDiscovered());
        flag(Metric.ACTIVE, facts.map(SlotFacts::active).orElse(false));
        add(Metric.RETAINED_BYTES, measures.retainedBytes());
        add(Metric.RETAINED_RATIO, ratio(measures.retainedBytes(), server));
        add(Metric.RETAINED_AGE_SECONDS, sample.retention().ageSeconds());
        add(Metric.RETENTION_LEVEL, sample.retention().level().metric());
        add(Metric.UNCONFIRMED_BYTES, measures.unconfirmedBytes());
        add(Metric.HELD_BEFORE_CONFIRM_BYTES, measures.heldBeforeConfirmBytes());
        add(Metric.UNSENT_BYTES, walsender.map(Walsender::unsentBytes));
        add(Metric.LAG_SECONDS, measures.lag().seconds());
        add(Metric.GROWTH_BYTES_PER_SECOND, measures.growth().orElse(0));
        add(Metric.SAFE_WAL_BYTES, measures.safeWalBytes());
        add(Metric.LOST_ETA_SECONDS, measures.forecast().slotLostSeconds().orElse(INFINITE));
        add(
                Metric.ETA_SECONDS,
                measures.forecast().first().map(Forecast.Event::seconds).orElse(INFINITE));
        add(
                Metric.REPLY_AGE_SECONDS,
                walsender.map(found -> found.replyAgeSeconds().orElse(0)));
        add(Metric.STANDSTILL_SECONDS, status.standstillSeconds());
        add(Metric.OFFSET_GAP_BYTES, measures.offsetGapBytes());
        add(Metric.OFFSET_AHEAD_BYTES, measures.offsetAheadBytes());
        add(Metric.SKIPPED_BYTES, sample.mismatch().skipped().map(Skipped::bytes));
        flag(Metric.OWES_EVENTS, sample.isReplayPending());
        flag(Metric.SERVER_CHANGED, sample.serverChange().isPresent());
        // Independent of the state, which shows only the worst fault.
        flag(
                Metric.PUBLICATION_INTACT,
                sample.omittedEvents() == 0
                        && server.map(known -> known.publications().get(name))
                                .map(found -> found.problem().isEmpty())
                                .orElse(true));
        add(
                Metric.CATALOG_XMIN_AGE_TRANSACTIONS,
                facts.filter(found -> !found.isLost()).map(SlotFacts::catalogXminAge));
        add(
                Metric.OLDEST_XMIN_AGE_TRANSACTIONS,
                server.flatMap(known -> known.harms().horizon(name)).map(VacuumHorizon::age));
        add(Metric.SPILLED_RECENTLY_BYTES, measures.spilledRecently());
        add(
                Metric.SPILL_ON_DISK_BYTES,
                facts.flatMap(SlotFacts::decoding)
                        .map(found -> found.spilledOnDisk().orElse(0)));
        flag(
                Metric.FAILOVER_READY,
                server.map(known -> Failover.problems(status.expected(), facts, known)
                                .isEmpty())
                        .orElse(true));
        flag(Metric.READER_MISSING, status.lacksReader());
        kafka(status);
        if (!status.expected().isDiscovered()) {
            outbox(status, server.filter(any -> status.expected().servesOutbox()));
        }
    }

    private void outbox(SlotStatus status, Optional<ServerFacts> server) {
        String name = status.expected().slot();
        audit(status, server.map(known -> known.audits().get(name)));
        Optional<OutboxFacts> outbox = server.map(known -> known.outboxes().get(name));
        add(Metric.OUTBOX_ROWS, outbox.map(OutboxFacts::estimatedRows));
        add(Metric.OUTBOX_BYTES, outbox.map(OutboxFacts::bytes));
        add(Metric.OUTBOX_PARTITIONS, outbox.map(found -> found.partitions().size()));
        add(
                Metric.OUTBOX_PARTITIONS_AHEAD_SECONDS,
                outbox.map(found -> found.aheadSeconds().orElse(INFINITE)).orElse(INFINITE));
        add(
                Metric.OUTBOX_PARTITIONS_AHEAD_RATIO,
                outbox.map(found -> found.aheadRatio().orElse(INFINITE)).orElse(INFINITE));
    }

    /** Adds the audit's metrics. Shards share one audit, so only the first reports its findings, and an alert fires once. */
    private void audit(SlotStatus status, Optional<AuditFacts> audit) {
        Optional<Progress> progress = audit.flatMap(AuditFacts::progress);
        add(Metric.AUDIT_AGE_SECONDS, progress.map(Progress::ageSeconds).orElse(INFINITE));
        boolean follows = Shard.of(status.expected().slot())
                .follows(healthSample.slotsOf(status.expected().database()).stream()
                        .map(other -> other.expected().slot()));
        Optional<AuditFacts> own = audit.filter(any -> !follows);
        // An audit refuses another Kafka cluster before it records anything.
        boolean refuses = !follows
                && status.observation().misdirection(Misdirection.Kind.KAFKA).isPresent();
        flag(
                Metric.AUDIT_STALLED,
                (refuses || own.filter(AuditFacts::isStalled).isPresent())
                        && !status.observation().isRelayed());
        add(Metric.AUDIT_MISSING_EVENTS, own.map(found -> found.missing().count()));
        add(Metric.AUDIT_DUPLICATED_EVENTS, own.map(found -> found.duplicated().count()));
        add(Metric.AUDIT_UNVERIFIED_EVENTS, own.flatMap(AuditFacts::progress).map(Progress::unverified));
    }

    private void kafka(SlotStatus status) {
        if (status.observation().kafka().isEmpty()) {
            return;
        }
        String key = status.expected().key();
        add(Metric.HEARTBEAT_AGE_SECONDS, extras.watch().heartbeatAge(key, healthSample.time()));
        Observation sample = status.observation();
        Duration interval = sample.cadence().heartbeat();
        // If only the monitor cannot read Kafka, heartbeats may well arrive. That has its own alert.
        boolean unseen = sample.kafkaFailure().isPresent() && !sample.isStalledByKafka();
        add(
                Metric.HEARTBEAT_OVERDUE_SECONDS,
                unseen
                        ? 0
                        : extras.watch().heartbeatAge(key, healthSample.time().minus(interval)));
        add(Metric.DEAD_LETTERS, extras.watch().deadLetters(key));
        add(Metric.DEAD_LETTERS_RECENTLY, extras.watch().deadLettersRecently(key, healthSample.time()));
    }

    private void database(DatabaseStatus status) {
        labels = List.of(status.name());
        Optional<ServerFacts> known = status.lastKnown();
        Optional<ServerFacts.Wal> wal = known.map(ServerFacts::wal);
        flag(Metric.DATABASE_UP, status.reading().value().isPresent());
        add(Metric.WAL_BYTES, wal.map(ServerFacts.Wal::bytes));
        add(Metric.WAL_HELD_BYTES, known.map(ServerFacts::heldBytes));
        List<Holder> others = healthSample.otherHolders(status);
        long heldByOthers = others.isEmpty() ? 0 : others.get(0).retainedBytes();
        add(Metric.WAL_HELD_BY_OTHERS_BYTES, heldByOthers);
        add(Metric.WAL_HELD_BY_OTHERS_RATIO, ratio(heldByOthers, known));
        add(
                Metric.WAL_HELD_BY_OTHERS_LEVEL,
                others.stream()
                        .map(holder -> status.retention(holder).level().metric())
                        .max(Integer::compare));
        flag(
                Metric.CHECKPOINT_BLOCKED,
                wal.filter(found -> found.cleanup().checkpointBlocked()).isPresent());
        flag(
                Metric.COMMITS_DELAYED,
                known.flatMap(facts -> facts.harms().commits().delay()).isPresent());
        for (VacuumHorizon other : healthSample.otherOldHorizons(status)) {
            add(Metric.OLDEST_XMIN_AGE_TRANSACTIONS, List.of(status.name(), other.slot()), other.age());
        }
        add(Metric.ARCHIVE_READY_SEGMENTS, wal.map(ServerFacts.Wal::readyToArchive));
        flag(Metric.ARCHIVER_FAILING, wal.map(ServerFacts.Wal::archiverFailing).orElse(false));
        OptionalLong free = wal.map(ServerFacts.Wal::diskFree).orElse(OptionalLong.empty());
        flag(Metric.DISK_KNOWN, free.isPresent());
        add(Metric.DISK_FREE_BYTES, free.orElse(0));
        add(Metric.DISK_ROOM_RATIO, known.map(ServerFacts::roomRatio).orElse(1.0));
        add(Metric.DISK_FULL_ETA_SECONDS, status.diskFullSeconds().orElse(INFINITE));
        add(Metric.OLDEST_WRITER_AGE_SECONDS, oldest(known, writer -> !writer.prepared()));
        add(Metric.OLDEST_PREPARED_AGE_SECONDS, oldest(known, OpenWriter::prepared));
        add(Metric.PREFLIGHT_FINDINGS, status.preflight().size());
        known.flatMap(ServerFacts::relay).ifPresent(this::relay);
    }

    private void relay(Reading<RelayFacts> relay) {
        Optional<RelayFacts> facts = relay.value();
        flag(Metric.RELAY_BACKLOG_KNOWN, facts.isPresent());
        add(Metric.RELAY_WAITING_EVENTS, facts.map(RelayFacts::waiting));
        add(Metric.RELAY_OLDEST_EVENT_SECONDS, facts.map(RelayFacts::oldestSeconds));
        add(Metric.RELAY_LOST_TOPICS, facts.map(found -> found.lostTopics().size()));
        add(Metric.RELAY_INSTANCES, facts.map(RelayFacts::instances));
    }

    private void cluster(ClusterStatus status) {
        ActionCounts counts = extras.actions();
        labels = List.of(status.name());
        flag(Metric.CONNECT_UP, status.reading().value().isPresent());
        status.kafka().ifPresent(kafka -> flag(Metric.KAFKA_UP, kafka.value().isPresent()));
        for (GroupLag lag : status.lags()) {
            labels = List.of(status.name(), lag.group(), lag.topic());
            add(Metric.CONSUMER_LAG_RECORDS, lag.records());
            add(Metric.CONSUMER_STALLED_SECONDS, lag.stalledSeconds());
        }
        for (String name : status.watched()) {
            labels = List.of(status.name(), name);
            Optional<ConnectorFacts> connector =
                    Optional.ofNullable(status.lastKnown().get(name));
            flag(
                    Metric.CONNECTOR_RUNNING,
                    connector
                            .map(found -> found.reported().connector() == RunState.RUNNING)
                            .orElse(false));
            add(
                    Metric.CONNECTOR_FAILED_TASKS,
                    connector.map(found -> found.reported().failedTasks().size()));
            add(
                    Metric.CONNECTOR_RUNNING_TASKS,
                    connector.stream()
                            .flatMap(found -> found.reported().tasks().stream())
                            .filter(task -> task.state() == RunState.RUNNING)
                            .count());
            String key = status.name() + "/" + name;
            add(Metric.CONNECTOR_RESTARTS, counts.restarts().getOrDefault(key, 0L));
            add(Metric.CONNECTOR_RESTARTS_RECENTLY, counts.restartsRecently().getOrDefault(key, 0L));
        }
    }

    private void monitor() {
        extras.upkeep().forEach((database, counts) -> {
            add(Metric.UPKEEP_ROUNDS, List.of(database, "done"), counts.done());
            add(Metric.UPKEEP_ROUNDS, List.of(database, "failed"), counts.failed());
            add(Metric.UPKEEP_FAILING, List.of(database), counts.failure().isPresent() ? 1 : 0);
        });
        extras.actions()
                .actions()
                .forEach((outcome, count) -> add(Metric.ACTIONS, List.of(outcome.action(), outcome.result()), count));
        add(Metric.SAMPLES, List.of(), extras.samples());
        add(Metric.LAST_SAMPLE_TIMESTAMP_SECONDS, List.of(), healthSample.time().toEpochMilli() / MILLIS);
        add(Metric.SAMPLE_DURATION_SECONDS, List.of(), healthSample.duration().toMillis() / MILLIS);
    }

    private static double oldest(Optional<ServerFacts> server, Predicate<OpenWriter> which) {
        return server.stream()
                .flatMap(facts -> facts.writers().stream())
                .filter(which)
                .mapToDouble(OpenWriter::seconds)
                .max()
                .orElse(0);
    }

    private static double ratio(long retained, Optional<ServerFacts> server) {
        long total = server.map(facts -> facts.wal().diskTotal().orElse(0)).orElse(0L);
        return total == 0 ? 0 : (double) retained / total;
    }

    /** Adds 1 or 0. */
    private void flag(Metric metric, boolean on) {
        add(metric, on ? 1 : 0);
    }

    /** Adds 0 if the value is unknown. */
    private void add(Metric metric, Optional<? extends Number> value) {
        add(metric, value.isPresent() ? value.get() : 0);
    }

    private void add(Metric metric, Number value) {
        add(metric, labels, value);
    }

    private void add(Metric metric, List<String> series, Number value) {
        all.add(new Measurement(metric, series, value.doubleValue()));
    }
}
