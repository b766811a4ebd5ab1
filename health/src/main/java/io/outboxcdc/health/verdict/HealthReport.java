package io.outboxcdc.health.verdict;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Backlog;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.kafka.GroupLag;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.pipeline.postgres.table.SupportingTables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The verdict of {@code outboxctl status}, the monitor's page and {@code /api/status}.
 *
 * @param pipelines the stages by {@link ExpectedSlot#key()}, or by the name of a database without slots
 */
public record HealthReport(Map<String, List<Stage>> pipelines, List<AlertCondition> alerts) {

    public static final HealthReport NONE = new HealthReport(Map.of(), List.of());

    public static HealthReport of(
            HealthSample healthSample, Map<String, Backlog> backlogs, List<AlertCondition> alerts) {
        Map<String, List<Stage>> pipelines = new LinkedHashMap<>();
        for (SlotStatus slot : healthSample.slots()) {
            String key = slot.expected().key();
            Stage database =
                    database(slot.expected().database(), slot.observation().server(), alerts);
            if (!slot.expected().servesOutbox()) {
                boolean foreign = isForeign(healthSample, slot);
                pipelines.put(
                        key,
                        source(database, slot).stream()
                                .map(stage -> foreign && stage.health() == Health.FAILING && !stage.equals(database)
                                        ? new Stage(stage.name(), Health.DEGRADED, stage.detail(), stage.brief())
                                        : stage)
                                .toList());
                continue;
            }
            Backlog backlog = Objects.requireNonNull(backlogs.get(key));
            List<GroupLag> lags = slot.expected()
                    .connector()
                    .flatMap(connector -> healthSample.cluster(connector.cluster()))
                    .map(HealthSample.ClusterStatus::lags)
                    .orElse(List.of());
            List<Stage> stages = new ArrayList<>(source(withTables(database, slot), slot));
            stages.add(Stage.topics(slot.observation(), backlog.deadLetters()).withHeld(backlog.held()));
            stages.add(Stage.consumers(backlog.parked(), lags).withInboxWait(backlog.inboxWait()));
            stages.add(AuditStage.of(slot.observation()));
            pipelines.put(key, stages);
        }
        for (HealthSample.DatabaseStatus database : healthSample.databases()) {
            List<SlotStatus> slots = healthSample.slotsOf(database.name());
            boolean relayOnly = slots.stream().noneMatch(slot -> slot.expected().servesOutbox())
                    && database.lastKnown().flatMap(ServerFacts::relay).isPresent();
            if (slots.isEmpty() || relayOnly) {
                Backlog backlog = Objects.requireNonNull(backlogs.get(database.name()));
                Optional<Stage> relay =
                        database.reading().value().flatMap(ServerFacts::relay).map(Stage::relay);
                List<Stage> stages = new ArrayList<>(List.of(database(database.name(), database.reading(), alerts)));
                relay.ifPresent(stage ->
                        stages.add(stage.withLetters(backlog.deadLetters()).withHeld(backlog.held())));
                stages.add(Stage.consumers(backlog.parked(), List.of()).withInboxWait(backlog.inboxWait()));
                relay.ifPresent(stage -> stages.add(AuditStage.notAudited(AuditFacts.RELAYED)));
                pipelines.put(database.name(), stages);
            }
        }
        return new HealthReport(
                pipelines,
                alerts.stream()
                        .map(alert -> isAboutForeignSlot(healthSample, alert)
                                ? new AlertCondition(alert.name(), Health.DEGRADED, alert.summary(), alert.labels())
                                : alert)
                        .sorted(Comparator.comparing(AlertCondition::health).reversed())
                        .toList());
    }

    /** Beside our pipelines, another team's slot can only degrade the verdict. If it fills the disk, the database fails. */
    private static boolean isForeign(HealthSample healthSample, SlotStatus slot) {
        return slot.expected().isDiscovered()
                && healthSample.slots().stream()
                        .anyMatch(each -> each.expected().servesOutbox());
    }

    private static boolean isAboutForeignSlot(HealthSample healthSample, AlertCondition alert) {
        String database = alert.labels().getOrDefault("database", "");
        return alert.health() == Health.FAILING
                && !alert.harmsServerOf(database)
                && healthSample
                        .slot(database, alert.labels().get("slot"))
                        .filter(slot -> isForeign(healthSample, slot))
                        .isPresent();
    }

    /** The health of one shard: of the stages before Kafka. */
    public static Health ofShard(SlotStatus slot) {
        Stage database = Stage.database(slot.observation().server());
        return Health.worst(source(database, slot).stream().map(Stage::health));
    }

    public Health verdict() {
        return Health.worst(Stream.concat(
                pipelines.values().stream().flatMap(List::stream).map(Stage::health),
                alerts.stream().map(AlertCondition::health)));
    }

    /** A database that answers is not healthy while its server has a fault. The conditions come worst first. */
    private static Stage database(String name, Reading<ServerFacts> server, List<AlertCondition> alerts) {
        Stage read = Stage.database(server);
        return alerts.stream()
                .filter(alert -> read.health() == Health.HEALTHY && alert.harmsServerOf(name))
                .findFirst()
                .map(alert -> new Stage(read.name(), alert.health(), alert.summary()))
                .orElse(read);
    }

    private static Stage withTables(Stage database, SlotStatus slot) {
        boolean dropped = slot.observation().server().value().stream()
                .flatMap(server -> server.tableFindings(slot.expected().slot()).stream())
                .anyMatch(finding -> finding.code().equals(SupportingTables.CODE));
        return dropped && database.health() == Health.HEALTHY
                ? new Stage(database.name(), Health.DEGRADED, "supporting tables were dropped")
                : database;
    }

    private static List<Stage> source(Stage database, SlotStatus slot) {
        Observation sample = slot.observation();
        if (!slot.expected().isReadByConnector()) {
            return List.of(database, Stage.slot(slot));
        }
        return sample.server()
                .value()
                .flatMap(ServerFacts::relay)
                .filter(relay -> sample.isRelayed())
                .map(relay -> List.of(database, Stage.relay(relay)))
                .orElseGet(() -> List.of(
                        database,
                        Stage.slot(slot),
                        Stage.connector(sample, slot.finding().state())));
    }
}
