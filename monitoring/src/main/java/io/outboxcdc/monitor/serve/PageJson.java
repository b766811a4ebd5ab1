package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Causes;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.health.verdict.AlertCondition;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.Stage;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.incident.AlertGroup;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.IncidentText;
import io.outboxcdc.monitor.incident.Scope;
import io.outboxcdc.monitor.incident.SlotDependencies;
import io.outboxcdc.monitor.serve.Histories.ChartRange;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.health.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.health.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.health.alert.Diagnosis.Kind.EVENT_IDS;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.LOCATION;

/** {@code /api/detail}, which is only for the monitor's page. It is written like {@link StatusJson}, and its times are epoch milliseconds. */
final class PageJson {

    /** A healthy standby or archiver can briefly retain this much WAL. */
    private static final int USUAL_SEGMENTS = 4;

    record Detail(
            long time,
            long now,
            boolean tokenConfigured,
            Health verdict,
            Map<String, List<StageBox>> pipelines,
            List<AlertCondition> conditions,
            List<StatusJson.Connector> connectors,
            List<String> notices,
            List<String> idleJobs,
            List<String> receiverFailures,
            List<Row> overview,
            List<SlotSummary> wal,
            List<SlotCard> slots,
            List<Database> databases,
            List<IncidentCard> incidents,
            List<AlertItem> alerts,
            List<Ended> resolved) {}

    record StageBox(@JsonUnwrapped Stage stage, String brief) {}

    /** A pipeline with all its shards, whose stages have the keys {@code parts}. {@code reason} is a fault of its server. */
    record Row(
            String pipeline,
            Health verdict,
            Optional<String> reason,
            List<String> parts,
            Optional<Double> rate,
            Optional<Double> lagSeconds,
            boolean lagAtLeast,
            Optional<Long> waiting,
            Optional<Long> deadLetters,
            Optional<Long> holds,
            Optional<Long> heldEvents,
            Optional<Long> missing,
            Optional<Double> auditAgeSeconds) {}

    /** {@code problem} has only the next step. */
    record SlotCard(
            @JsonUnwrapped StatusJson.Slot status,
            Optional<String> connector,
            Health health,
            Optional<String> rootCause,
            boolean quotesError,
            Optional<Problem> problem,
            Optional<String> timeLeft,
            boolean servesOutbox,
            long since,
            String next,
            boolean lagAtLeast,
            Optional<String> etaEvent,
            boolean diskKnown,
            Optional<Long> walLimitBytes,
            Optional<Double> heartbeatAgeSeconds,
            Optional<Double> deadLettersPerMinute,
            Optional<Table> outbox,
            Map<String, Long> deadLetterReasons,
            @JsonAnyGetter Map<String, List<List<Long>>> charts) {}

    record Table(long estimatedRows, long bytes) {}

    record Database(
            String database,
            List<String> preflight,
            Optional<String> relay,
            List<String> otherWalHolders,
            Optional<Long> diskBytes) {}

    /** {@code lead} is empty once no alert's condition holds. */
    record IncidentCard(
            String id,
            String subject,
            Fault.Concern concern,
            long since,
            List<String> pipelines,
            @JsonUnwrapped Optional<Lead> lead) {}

    /** What a notification says. */
    record Lead(String cause, String headline, String step, String evidence, String safety, String runbook) {}

    /** {@code description} omits what its incident's card says. An alert about dead letters is {@code repaired} once all are resolved. */
    record AlertItem(
            String name,
            String severity,
            String about,
            long since,
            String detail,
            String description,
            String subject,
            List<String> pipelines,
            String incident,
            String summary,
            boolean clearing,
            boolean repaired) {}

    record Ended(String name, long since, long until, List<String> pipelines) {}

    private final View view;
    private final HealthSample sample;
    private final ChartRange range;
    private final Optional<String> charted;
    private final UnaryOperator<Diagnosis> visible;

    /**
     * @param charted the key of the one pipeline to chart. Without it, all are charted and ended alerts are omitted, because scripts
     *     search this text for the names of firing ones
     * @param visible selects what the reader may see of an alert
     */
    PageJson(View view, ChartRange range, Optional<String> charted, UnaryOperator<Diagnosis> visible) {
        this.view = view;
        this.sample = view.healthSample();
        this.range = range;
        this.charted = charted;
        this.visible = visible;
    }

    Detail detail(Instant now, boolean tokenConfigured) {
        Map<String, List<StageBox>> stages = new LinkedHashMap<>();
        view.health()
                .pipelines()
                .forEach((key, own) -> stages.put(
                        key,
                        own.stream()
                                .map(stage -> new StageBox(stage, stage.brief()))
                                .toList()));
        List<IncidentCard> incidents = new ArrayList<>();
        List<AlertItem> alerts = new ArrayList<>();
        SlotDependencies dependencies = SlotDependencies.of(sample);
        view.incidents().stream()
                .sorted(Incident.URGENT_FIRST)
                .forEach(incident -> incidents.add(card(incident, dependencies, alerts)));
        return new Detail(
                sample.time().toEpochMilli(),
                now.toEpochMilli(),
                tokenConfigured,
                view.health().verdict(),
                stages,
                view.health().alerts(),
                StatusJson.of(view).connectors(),
                sample.notices(),
                view.idleJobs(),
                view.receiverFailures(),
                rows(),
                SlotSummary.all(sample),
                sample.slots().stream().map(this::card).toList(),
                sample.databases().stream().map(this::database).toList(),
                incidents,
                alerts,
                view.resolved().stream()
                        .filter(_ -> charted.isPresent())
                        .map(this::ended)
                        .toList());
    }

    /** A database without slots counts as a pipeline. */
    private List<Row> rows() {
        Map<String, List<SlotStatus>> pipelines = sample.slots().stream()
                .filter(slot -> !slot.expected().isDiscovered())
                .collect(Collectors.groupingBy(
                        slot -> slot.expected().pipelineKey(), LinkedHashMap::new, Collectors.toList()));
        sample.databases().stream()
                .map(HealthSample.DatabaseStatus::name)
                .filter(view.health().pipelines()::containsKey)
                .forEach(name -> pipelines.put(name, List.of()));
        return pipelines.entrySet().stream()
                .map(each -> row(each.getKey(), each.getValue()))
                .toList();
    }

    private Row row(String key, List<SlotStatus> shards) {
        List<ExpectedSlot> slots = shards.stream().map(SlotStatus::expected).toList();
        Optional<ExpectedSlot> first = slots.stream().findFirst();
        String database = first.map(ExpectedSlot::database).orElse(key);
        List<String> parts = slots.isEmpty()
                ? List.of(key)
                : slots.stream().map(ExpectedSlot::key).toList();
        List<String> names = slots.isEmpty()
                ? List.of("")
                : slots.stream().map(ExpectedSlot::slot).toList();
        List<AlertCondition> conditions = view.health().alerts().stream()
                .filter(condition -> pipelines(condition.labels()).contains(key))
                .toList();
        Health verdict = Health.worst(Stream.concat(
                parts.stream()
                        .flatMap(part -> view.health().pipelines().getOrDefault(part, List.of()).stream())
                        .map(Stage::health),
                conditions.stream().map(AlertCondition::health)));
        boolean measured =
                shards.stream().allMatch(slot -> slot.observation().slot().isPresent());
        List<TimeLag> lags = shards.stream()
                .filter(_ -> measured)
                .map(slot -> slot.measures().lag())
                .toList();
        // Each shard's estimate is for the whole outbox.
        OptionalDouble waiting = parts.stream()
                .filter(_ -> measured)
                .flatMap(part -> latest(part + "/undelivered").stream())
                .mapToLong(Long::longValue)
                .average();
        Function<Metric, Optional<Long>> sum = metric -> measured(metric, database, names)
                .map(found -> (long) found.value())
                .reduce(Long::sum);
        return new Row(
                key,
                verdict,
                conditions.stream()
                        .filter(condition -> condition.health() == verdict && condition.harmsServerOf(database))
                        .findFirst()
                        .map(condition -> reason(condition, database, names)),
                parts,
                latest(parts.getFirst() + "/rate").map(thousandths -> thousandths / 1000.0),
                lags.stream().map(TimeLag::seconds).max(Double::compare),
                lags.stream().anyMatch(TimeLag::atLeast),
                waiting.stream().mapToObj(Math::round).findFirst(),
                first.flatMap(_ -> sum.apply(Metric.DEAD_LETTERS_UNRESOLVED)),
                sum.apply(Metric.HELD_AGGREGATES),
                sum.apply(Metric.HELD_EVENTS),
                sum.apply(Metric.AUDIT_MISSING_EVENTS),
                first.flatMap(slot -> sample.lastKnown(slot)
                                .map(server -> server.audits().get(slot.slot())))
                        .flatMap(AuditFacts::progress)
                        .map(AuditFacts.Progress::ageSeconds));
    }

    /** A pipeline shares its server's disk, so another team's slot can make it fail. */
    private String reason(AlertCondition condition, String database, List<String> ownSlots) {
        Optional<String> other = sample.database(database)
                .filter(_ -> !condition.name().equals(AlertRule.COMMITS_DELAYED.alertName()))
                .flatMap(HealthSample.DatabaseStatus::lastKnown)
                .flatMap(server -> server.holders().stream().findFirst())
                .filter(largest -> !ownSlots.contains(largest.name()))
                .map(largest -> " Most WAL is held by " + largest.describe() + ", not by this pipeline.");
        return condition.summary() + "." + other.orElse("");
    }

    private SlotCard card(SlotStatus slot) {
        ExpectedSlot expected = slot.expected();
        Optional<ServerFacts> server = sample.lastKnown(expected);
        // The polling relay needs no slot.
        Diagnosis cause = slot.observation().isRelayed() ? Diagnosis.NONE : Causes.of(slot);
        Optional<String> recovery = slot.observation()
                .recovery()
                .filter(_ -> slot.finding().state() == SlotState.CATCHING_UP)
                .map(progress -> "A slot recovery has published " + progress.published() + " of "
                        + Words.count(progress.events(), "event") + ".");
        Map<String, Long> reasons = new TreeMap<>();
        measured(Metric.DEAD_LETTERS_UNRESOLVED_BY_REASON, expected.database(), List.of(expected.slot()))
                .filter(found -> found.value() > 0)
                .forEach(found -> reasons.put(found.label("reason"), (long) found.value()));
        Map<String, List<List<Long>>> charts = new LinkedHashMap<>();
        if (charted.map(expected.pipelineKey()::equals).orElse(true)) {
            for (String name : List.of("lag", "rate", "retained", "unconfirmed")) {
                charts.put(
                        name,
                        view.histories().points(expected.key() + "/" + name, range).stream()
                                .map(point -> List.of(point.millis(), point.value()))
                                .toList());
            }
        }
        return new SlotCard(
                StatusJson.Slot.of(sample, slot),
                expected.connector().map(ExpectedSlot.ConnectorRef::toString),
                Stage.slot(slot.finding()).health(),
                cause.first(CAUSE).or(() -> recovery),
                cause.first(ERROR).isPresent(),
                Causes.problem(slot, sample)
                        .map(problem -> problem.withSteps(problem.steps().subList(0, 1))),
                slot.nextLimit().map(Forecast.Event::describe),
                expected.servesOutbox(),
                slot.since().toEpochMilli(),
                CommandHints.of(expected).complete(slot.finding().next()),
                slot.measures().lag().atLeast(),
                slot.measures().forecast().first().map(Forecast.Event::what),
                server.filter(known -> known.wal().diskFree().isPresent()).isPresent(),
                slot.measures().facts().flatMap(_ -> server).map(SlotSummary::limit),
                Measurement.ofSlot(view.measurements(), Metric.HEARTBEAT_AGE_SECONDS, expected),
                Measurement.ofSlot(view.measurements(), Metric.DEAD_LETTERS_RECENTLY, expected)
                        .map(letters -> letters / 10),
                StatusJson.outbox(sample, slot).map(outbox -> new Table(outbox.estimatedRows(), outbox.bytes())),
                reasons,
                charts);
    }

    private Database database(HealthSample.DatabaseStatus database) {
        Optional<ServerFacts> server = database.lastKnown();
        long usual = server.map(known -> USUAL_SEGMENTS * known.settings().walSegmentBytes())
                .orElse(0L);
        return new Database(
                database.name(),
                database.preflight(),
                server.flatMap(ServerFacts::relay)
                        .flatMap(
                                relay -> relay.value().map(RelayFacts::describe).or(relay::reason)),
                sample.otherHolders(database).stream()
                        .filter(holder -> holder.retainedBytes() > usual)
                        .map(ServerFacts.Holder::describe)
                        .toList(),
                server.flatMap(known -> known.wal().diskTotal().stream().boxed().findFirst()));
    }

    /** Also adds the incident's alerts to {@code items}, causes first. */
    private IncidentCard card(Incident incident, SlotDependencies dependencies, List<AlertItem> items) {
        AlertGroup group = incident.group();
        List<Alert> firing = group.alerts();
        List<Alert> shown = Alert.withoutRepeats(firing.stream()
                .map(alert -> alert.saying(visible.apply(alert.detail())))
                .toList());
        Optional<Alert> lead =
                shown.stream().findFirst().filter(_ -> !firing.getFirst().clearing());
        Set<String> onCard = new HashSet<>();
        lead.ifPresent(alert -> {
            alert.detail()
                    .only(CAUSE, LOCATION, ERROR, FINDING, EVENT_IDS)
                    .parts()
                    .forEach(part -> onCard.add(part.text()));
            onCard.add(IncidentText.step(alert));
        });
        for (int i = 0; i < firing.size(); i++) {
            Alert alert = shown.get(i);
            items.add(new AlertItem(
                    alert.rule().alertName(),
                    alert.rule().severity().label(),
                    String.join(" ", alert.labels().values()),
                    alert.since().toEpochMilli(),
                    alert.text(),
                    alert.saying(alert.detail().filter(part -> !onCard.contains(part.text())))
                            .describe(),
                    subject(alert),
                    pipelines(alert.labels()),
                    incident.id(),
                    firing.get(i).headline(),
                    firing.get(i).clearing(),
                    isRepaired(alert)));
        }
        IncidentText text = new IncidentText(group, dependencies);
        return new IncidentCard(
                incident.id(),
                group.subject().toString(),
                group.concern(),
                incident.latest().since().toEpochMilli(),
                group.affected().stream().map(Scope::name).toList(),
                lead.map(alert -> new Lead(
                        alert.cause(),
                        text.headline(alert),
                        IncidentText.step(alert),
                        IncidentText.evidence(alert),
                        text.safety().orElse(""),
                        alert.runbook().alertName())));
    }

    /** The key of the alert's slot, or else its database or cluster. */
    private String subject(Alert alert) {
        Map<String, String> labels = alert.labels();
        return sample.slotsAbout(labels)
                .filter(_ -> labels.containsKey("slot") || labels.containsKey("connector"))
                .findFirst()
                .map(slot -> slot.expected().key())
                .orElse(alert.group());
    }

    /** The alert reports the last ten minutes, whatever has become of those letters. */
    private boolean isRepaired(Alert alert) {
        return alert.rule() == AlertRule.DEAD_LETTERS
                && measured(
                                Metric.DEAD_LETTERS_UNRESOLVED,
                                alert.group(),
                                List.of(alert.labels().getOrDefault("slot", "")))
                        .anyMatch(found -> found.value() == 0);
    }

    private Ended ended(Alert alert) {
        return new Ended(
                alert.rule().alertName(),
                alert.since().toEpochMilli(),
                alert.resolved().orElseThrow().toEpochMilli(),
                pipelines(alert.labels()));
    }

    /** The pipelines that an alert with these labels is about. */
    private List<String> pipelines(Map<String, String> labels) {
        List<String> keys = sample.slotsAbout(labels)
                .map(slot -> slot.expected().pipelineKey())
                .distinct()
                .toList();
        return keys.isEmpty() ? Stream.ofNullable(labels.get("database")).toList() : keys;
    }

    private Optional<Long> latest(String series) {
        return view.histories().points(series, ChartRange.HOUR).reversed().stream()
                .findFirst()
                .map(TimeSeries.Point::value);
    }

    private Stream<Measurement> measured(Metric metric, String database, List<String> slots) {
        return view.measurements().stream()
                .filter(found -> found.metric() == metric
                        && found.label("database").equals(database)
                        && slots.contains(found.label("slot")));
    }
}
