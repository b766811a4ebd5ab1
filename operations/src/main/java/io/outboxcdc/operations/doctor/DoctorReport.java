package io.outboxcdc.operations.doctor;

import io.outboxcdc.operations.deploy.CheckSession;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.deploy.EnvironmentChecks;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.check.finding.ExclusionSteps;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.FirstContact;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.PostgresOnly;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What {@code outboxctl doctor} found for one connector: the findings of {@code deploy} for an unchanged configuration, plus those of
 * the connector's state, the audit and the recovery. Immutable. The static methods block the calling thread while they run the checks.
 *
 * @param pipeline has no settings if the connector's configuration is unknown
 */
public record DoctorReport(Pipeline pipeline, List<Problem> findings) {

    /** Checks a configuration file. It is assumed to be deployed, so an active slot is expected. */
    public static DoctorReport ofFile(DeploymentRequest request) throws InterruptedException {
        Pipeline pipeline = Pipeline.of(request.settings());
        PostgresOnly.require(pipeline);
        Optional<Problem> kafkaProblem = kafkaOutage(request).or(() -> EnvironmentChecks.ofKafka(pipeline, request));
        try (CheckSession session = new CheckSession(request.database())) {
            DoctorChecks checks =
                    new DoctorChecks(kafkaProblem.isPresent() ? request.withoutKafka() : request, session);
            // The file may never have run, so a fix for excluded rows only links to the replay procedure.
            List<Problem> findings = checks.withoutWorker().stream()
                    .map(ExclusionSteps::withLink)
                    .toList();
            return new DoctorReport(pipeline, prepend(kafkaProblem, checks.withAuditAndRecovery(findings)));
        }
    }

    /** Checks the requested connector, or each of its shards. If it is not found, or an address is wrong, one report says so. */
    public static List<DoctorReport> ofShards(
            ConnectTarget cluster,
            DeploymentRequest request,
            Duration timeout,
            boolean awaitProgress,
            Consumer<String> status)
            throws InterruptedException {
        // Read Kafka and Connect concurrently, so that their timeouts do not add up. Network I/O on a virtual
        // thread would start a poller, for which an exiting JVM waits 300 ms.
        CompletableFuture<Optional<Problem>> probe = CompletableFuture.supplyAsync(
                () -> kafkaOutage(request), Thread.ofPlatform().daemon()::start);
        Reading<Map<String, ConnectorFacts>> listing = new ConnectReader(cluster, timeout).read();
        Optional<Problem> kafkaOutage = probe.join();
        DeploymentRequest reachable = kafkaOutage.isPresent() ? request.withoutKafka() : request;

        List<ConnectorFacts> shards = ConnectorFacts.withShards(listing.value().orElse(Map.of()), request.name());
        if (shards.isEmpty()) {
            return List.of(new DoctorReport(Pipeline.of(Map.of()), prepend(kafkaOutage, notFound(reachable, listing))));
        }
        ConnectorFacts first = shards.get(0);
        PostgresOnly.require(Pipeline.of(first.config()));
        Optional<Problem> wrongAddress = EnvironmentChecks.ofDeployed(cluster, first, reachable);
        if (wrongAddress.isPresent()) {
            return List.of(new DoctorReport(first.pipeline(), prepend(kafkaOutage, List.of(wrongAddress.get()))));
        }

        boolean kafkaIsUp = request.kafka().isPresent() && kafkaOutage.isEmpty();
        Optional<Problem> outage = kafkaOutage.or(() -> workerOutage(cluster.client(timeout), first.name(), kafkaIsUp));
        List<DoctorReport> reports = new ArrayList<>();
        try (CheckSession session = new CheckSession(request.database())) {
            for (ConnectorFacts shard : shards) {
                DeploymentRequest deployed = new DeploymentRequest(
                        shard.name(), shard.config(), reachable.database(), reachable.kafka(), reachable.accepted());
                DoctorChecks checks = new DoctorChecks(deployed, session);
                List<Problem> findings = outage.isPresent()
                        ? prepend(outage, prepend(DoctorChecks.state(shard), checks.withoutWorker()))
                        : checks.withWorker(cluster, shard, awaitProgress, status);
                reports.add(new DoctorReport(
                        shard.pipeline(), checks.withAuditAndRecovery(checks.withReplaySteps(findings))));
            }
        }
        return List.copyOf(reports);
    }

    /** Names the server's other inactive slots. If the connector is unknown, even a small one may be its slot. */
    public static List<Problem> unusedSlots(DeploymentRequest request, List<DoctorReport> reports) {
        List<String> own = reports.stream()
                .filter(each -> !each.pipeline.settings().raw().isEmpty())
                .flatMap(each -> each.pipeline.slot().stream())
                .toList();
        return request.database()
                .map(database -> InactiveSlots.findings(database, own, slot -> own.isEmpty() || slot.retainsWal()))
                .orElse(List.of());
    }

    private static List<Problem> prepend(Optional<Problem> first, List<Problem> others) {
        return Stream.concat(first.stream(), others.stream()).toList();
    }

    private static Optional<Problem> kafkaOutage(DeploymentRequest request) {
        return request.kafka().flatMap(FirstContact::problem);
    }

    /**
     * Probes the worker. It requests the offsets, because a worker without Kafka still lists its connectors. If Kafka is known to
     * be up, a slow offset request proves nothing, so it requests the configuration instead.
     */
    private static Optional<Problem> workerOutage(ConnectClient connect, String connector, boolean kafkaIsUp) {
        try {
            connect.get(ConnectClient.path(connector) + (kafkaIsUp ? "/config" : "/offsets"));
            return Optional.empty();
        } catch (ConnectRestException e) {
            String more = (e.isTimeout() ? "If the worker is busy, raise --timeout." : "")
                    + (kafkaIsUp ? "" : " If the offsets topic is large, pass --bootstrap-servers.");
            boolean responded = e.status() != 0;
            return responded ? Optional.empty() : Optional.of(withAdvice(e.problem(), more));
        }
    }

    private static Problem withAdvice(Problem problem, String more) {
        return problem.withFix((problem.fix() + " " + more.strip()).strip());
    }

    /** Says why the connector was not found. If Connect is unavailable, it adds what the database alone shows. */
    private static List<Problem> notFound(DeploymentRequest request, Reading<Map<String, ConnectorFacts>> listing)
            throws InterruptedException {
        Optional<Set<String>> names = listing.value().map(Map::keySet);
        if (names.isPresent()) {
            String object = "connector " + request.name();
            String fix = "Correct --connector, or run outboxctl deploy.";
            return List.of(
                    Problem.error("CONNECTOR_MISSING", object, "there is no " + object + " among " + names.get(), fix));
        }
        Problem unavailable = withAdvice(
                listing.problem().orElseThrow(),
                "After a timeout, raise --timeout. --connector-config FILE checks the settings and topics without the worker.");
        try (CheckSession session = new CheckSession(request.database())) {
            List<Problem> ofDatabase = new DoctorChecks(request, session).withoutSettings();
            return prepend(
                    Optional.of(unavailable),
                    ofDatabase.stream().map(ExclusionSteps::withLink).toList());
        }
    }
}
