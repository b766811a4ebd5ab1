package io.outboxcdc.operations.deploy;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds an address of another environment, which would make every other finding about that system misleading. */
public final class EnvironmentChecks {

    private static final Set<String> COVERING =
            Set.of(Checks.NAME_TAKEN, Checks.OTHER_DATABASE, "DATABASE", "KAFKA_CONNECT");

    private EnvironmentChecks() {}

    /** Refuses to deploy to another environment's Connect cluster. Another Kafka cluster is only a warning, because a move starts so. */
    public static List<Problem> ofDeployment(ConnectTarget cluster, DeploymentRequest request, List<Problem> known) {
        boolean covered = request.accepted().contains(Checks.NAME_TAKEN)
                || known.stream().anyMatch(finding -> finding.blocksDeployment() && COVERING.contains(finding.code()));
        if (request.database().isEmpty() || covered) {
            return List.of();
        }
        AddressCheck check = new AddressCheck(request.database().get());
        ConnectClient client = cluster.client(ConnectClient.CHANGE_TIMEOUT);
        String name = request.name();
        // A connector that does not run may be pointed at a new server.
        Optional<Misdirection> connector = client.status(name)
                .filter(ReportedState::taskRuns)
                .flatMap(running -> client.config(name))
                .filter(deployed -> !deployed.equals(request.settings()))
                .flatMap(deployed -> check.ofConnector(cluster, name, deployed))
                .or(() -> check.ofConnector(cluster, name, request.settings()));

        Optional<Problem> kafka =
                known.stream().anyMatch(finding -> finding.code().equals("KAFKA"))
                        ? Optional.empty()
                        : otherKafka(Pipeline.of(request.settings()), request)
                                .map(wrong -> Problem.warning("KAFKA", "brokers", wrong.problem(), wrong.fix()));
        return Stream.concat(connector.map(Misdirection::finding).stream(), kafka.stream())
                .toList();
    }

    public static Optional<Problem> ofDeployed(
            ConnectTarget cluster, ConnectorFacts connector, DeploymentRequest request) {
        Optional<Misdirection> wrong = request.database()
                .flatMap(database ->
                        new AddressCheck(database).ofConnector(cluster, connector.name(), connector.config()));
        return unlessAccepted(wrong, request).or(() -> ofKafka(connector.pipeline(), request));
    }

    public static Optional<Problem> ofKafka(Pipeline pipeline, DeploymentRequest request) {
        return unlessAccepted(otherKafka(pipeline, request), request);
    }

    private static Optional<Misdirection> otherKafka(Pipeline pipeline, DeploymentRequest request) {
        if (request.database().isEmpty() || request.kafka().isEmpty()) {
            return Optional.empty();
        }
        return new AddressCheck(request.database().get())
                .ofKafka(
                        OutboxTables.of(Optional.of(pipeline)),
                        pipeline.slot().stream().toList(),
                        request.kafka().get());
    }

    private static Optional<Problem> unlessAccepted(Optional<Misdirection> wrong, DeploymentRequest request) {
        return wrong.map(Misdirection::finding)
                .filter(found -> !request.accepted().contains(found.code()));
    }
}
