package io.outboxcdc.operations.deploy;

import io.outboxcdc.admin.catalog.ReplicationSlot;
import io.outboxcdc.admin.check.Checks;
import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.slot.SlotContext.Reader;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

import static java.util.stream.Collectors.joining;

/** One connector that is to be deployed to a Connect cluster. Not thread-safe. */
public final class Deployment {

    private static final String PREFIX = "topic.prefix";
    private static final Set<String> OTHER_PIPELINE = Set.of(Checks.NAME_TAKEN, Checks.OTHER_DATABASE, "SLOT_DATABASE");
    private static final Duration DELIVERY = Duration.ofMinutes(2);

    private final ConnectClient connect;
    private final ConnectReader connectReader;
    private final DeploymentRequest wanted;
    private final String name;

    /** The two are clients of the same cluster; the reader has to read the offset of this connector. */
    public Deployment(ConnectClient connect, ConnectReader connectReader, DeploymentRequest wanted) {
        this.connect = connect;
        this.connectReader = connectReader;
        this.wanted = wanted;
        this.name = wanted.name();
    }

    /**
     * What was found before anything is done.
     *
     * @param complete whether Kafka Connect has answered; if not, nothing is known of a connector
     * @param existing the connector of this name, if there is one
     * @param changes a line for each setting that would change, secrets masked
     */
    public record Plan(
            boolean complete, Optional<ConnectorFacts> existing, List<Finding> problems, List<String> changes) {

        /** Whether a deployment may have been killed between creating the connector, which it does stopped, and its start. */
        public boolean mayBeHalfDeployed() {
            return changes.isEmpty()
                    && existing.filter(found -> found.state().equals("STOPPED")).isPresent();
        }
    }

    /** What the file alone tells, misspelt names among it. */
    public static List<Finding> reviewAlone(DeploymentRequest wanted) {
        List<Finding> problems = new ArrayList<>(ofSettings(wanted));
        problems.addAll(WorkerReview.problems(
                wanted.settings(), new ConfigCheck(KnownSettings.of(wanted.settings()), Map.of())));
        problems.addAll(RouterReview.problems(wanted.settings()));
        return wanted.applyAccepted(problems);
    }

    private static List<Finding> ofSettings(DeploymentRequest wanted) {
        return Checks.run(Pipeline.of(wanted.settings()), Facts.none(wanted.name()));
    }

    /**
     * Looks at everything, and changes nothing.
     *
     * @throws OperationException when Kafka Connect cannot be asked
     */
    public Plan plan() throws InterruptedException {
        List<Finding> problems = new ArrayList<>();
        ConfigCheck check;
        try {
            check = ConfigCheck.of(connect.validate(name, wanted.settings()));
        } catch (ConnectRestException e) {
            problems.add(Finding.error(
                    "KAFKA_CONNECT",
                    "worker",
                    "the worker cannot check the settings: " + e.getMessage(),
                    "Check the worker and --connect-url; --wait DURATION waits for a worker that is starting."
                            + " If it names a setting, correct that."));
            problems.addAll(ofSettings(wanted));
            return new Plan(false, Optional.empty(), wanted.applyAccepted(problems), List.of());
        }
        Map<String, ConnectorFacts> all = all();
        Optional<ConnectorFacts> existing = Optional.ofNullable(all.get(name));
        Set<String> deployed = existing.map(found -> found.config().keySet()).orElse(Set.of());
        problems.addAll(WorkerReview.problems(wanted.settings(), check, deployed));
        // A misspelt setting that does not block the deployment stays without effect.
        Set<String> ignored = new HashSet<>(wanted.accepted());
        ignored.addAll(deployed);
        Map<String, String> meant = WorkerReview.asMeant(wanted.settings(), check, ignored);
        Facts facts = wanted.facts(
                meant, all.values().stream().map(ConnectorFacts::forChecks).toList(), problems);
        problems.addAll(Checks.run(Pipeline.of(meant), facts));
        if (facts.database().isPresent()) {
            // The offset may be another pipeline's, and then advice to delete it would do harm.
            Optional<Finding> doubt = problems.stream()
                    .filter(found -> OTHER_PIPELINE.contains(found.code())
                            && !wanted.accepted().contains(found.code()))
                    .findFirst();
            for (Finding found : ofOffset(meant, () -> existing().map(this::reader))) {
                problems.add(found.withFix(doubt.map(cause -> "Resolve [" + cause.code() + "] first.")
                        .orElse(found.fix())));
            }
        }

        existing.flatMap(ConnectorFacts::divergence).ifPresent(found -> problems.add(found.finding(name)));
        List<String> changes =
                SettingsDiff.lines(existing.map(ConnectorFacts::config).orElse(Map.of()), wanted.settings());
        return new Plan(true, existing, wanted.applyAccepted(problems), changes);
    }

    /**
     * Deploys, and returns when the new task runs.
     *
     * @return findings about an offset that a deleted connector left behind; if there are any, nothing is deployed
     * @throws OperationException when it fails, with the root cause in the first line
     */
    public List<Finding> apply(Plan review) {
        if (review.existing().isEmpty()) {
            connect.createStopped(name, wanted.settings());
            // Offsets outlive their connector, and are seen only while there is one of its name.
            List<Finding> problems = wanted.applyAccepted(ofOffset(wanted.settings(), this::created)).stream()
                    .filter(Finding::blocksDeployment)
                    .toList();
            if (!problems.isEmpty()) {
                connect.delete(name);
                return problems;
            }
        }
        try (ResumeGuard connector =
                new ResumeGuard(connect, name, review.existing().isEmpty())) {
            // One that delivers goes on until the worker exchanges its task, and the slot shows when. Else what is seen
            // of the old task could be taken for the new one's.
            if (review.existing().isPresent()
                    && (walSender().isEmpty() || !isStreaming(review.existing().get()))) {
                connector.stop();
            }
            start(review, connector);
            return List.of();
        } catch (OperationException | ConnectRestException e) {
            String stillStopped = Arrays.stream(e.getSuppressed())
                    .map(also -> ". Besides, " + also.getMessage())
                    .collect(joining());
            throw new OperationException(explain(e) + stillStopped, e);
        }
    }

    /** Waits for progress; returns no finding if it was observed. */
    public List<Finding> awaitProgress(Plan review, Consumer<String> status) {
        try {
            return wanted.applyAccepted(new DeliveryCheck(connect, wanted, review.problems()).await(status));
        } catch (OperationException | ConnectRestException e) {
            throw new OperationException(explain(e), e);
        }
    }

    /** Whether the task runs and holds its slot, which a stalled task also does. */
    public boolean isStreaming(ConnectorFacts existing) {
        return existing.saysRunning()
                && existing.failedTasks().isEmpty()
                && walSender().map(process -> process.get().isPresent()).orElse(true);
    }

    private void start(Plan review, ResumeGuard connector) {
        Runnable change = () -> {
            if (review.existing().isPresent() && !review.changes().isEmpty()) {
                connect.put(name, wanted.settings());
            }
            connector.resume();
        };
        TaskWait wait = new TaskWait(connect, name, DELIVERY);
        Optional<Supplier<Optional<?>>> sender = walSender();
        if (sender.isEmpty()) {
            change.run();
            wait.untilRunning();
        } else if (!wait.untilChanged(sender.get(), change)) {
            throw new OperationException(
                    "Connector %s is RUNNING but has delivered nothing for %d s. Check the worker's log."
                            .formatted(name, DELIVERY.toSeconds()));
        }
    }

    /** The root cause and what to do, in one line: the trace is in the status, and can hold pieces of records. */
    private String explain(RuntimeException failure) {
        return existing()
                .flatMap(ConnectorFacts::firstFailure)
                .map(found -> "connector " + name + " is deployed and has failed: " + found.cause() + ". To do: "
                        + found.fix()
                                .orElse("fix it and run this again; the trace is in /connectors/" + name + "/status."))
                .orElseGet(() ->
                        String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
    }

    private List<Finding> ofOffset(Map<String, String> settings, Supplier<Optional<Reader>> connector) {
        return wanted.database()
                .filter(address -> Pipeline.of(settings).slot().isPresent())
                .map(address -> new DatabaseReview(address, settings).offset(connector))
                .orElse(List.of());
    }

    /** Not to see the connector means not to see its offset, which must not pass for having none. */
    private Optional<Reader> created() {
        return Optional.of(existing()
                .map(this::reader)
                .orElseThrow(() -> new OperationException("Connector " + name
                        + " was created stopped, and Kafka Connect does" + " not show it yet. Run this again.")));
    }

    /** Reads the process that serves the slot. Each task has its own. */
    private Optional<Supplier<Optional<?>>> walSender() {
        return wanted.database()
                .flatMap(address -> Pipeline.of(wanted.settings())
                        .slot()
                        .map(slot -> TaskWait.ofSlot(address, slot, ReplicationSlot::activePid)));
    }

    private Optional<ConnectorFacts> existing() {
        return Optional.ofNullable(all().get(name));
    }

    private Map<String, ConnectorFacts> all() {
        Reading<Map<String, ConnectorFacts>> reading = connectReader.read();
        return reading.value()
                .orElseThrow(() -> new OperationException(reading.reason().orElse("") + "."));
    }

    private Reader reader(ConnectorFacts found) {
        if (Pipeline.of(found.config()).differsFrom(Pipeline.of(wanted.settings()), PREFIX)) {
            return Reader.of(found, Optional.empty());
        }
        Optional<StoredOffset> offset = found.offset()
                .value()
                .orElseThrow(() -> new OperationException("The offset of connector " + name + " cannot be read: "
                        + found.offset().reason().orElse("") + "."));
        return Reader.of(found, offset);
    }
}
