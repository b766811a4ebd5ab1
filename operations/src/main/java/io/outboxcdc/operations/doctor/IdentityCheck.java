package io.outboxcdc.operations.doctor;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;

import java.util.Optional;

/** Finds an address of another environment, which would make every other finding about that system misleading. */
final class IdentityCheck {

    private IdentityCheck() {}

    static Optional<Problem> ofDeployed(ConnectTarget cluster, ConnectorFacts connector, DeploymentRequest target) {
        return target.database()
                .flatMap(database ->
                        new AddressCheck(database).ofConnector(cluster, connector.name(), connector.config()))
                .flatMap(wrong -> unlessAccepted(wrong, target))
                .or(() -> ofKafka(connector.pipeline(), target));
    }

    static Optional<Problem> ofKafka(Pipeline pipeline, DeploymentRequest target) {
        OutboxTables outbox = OutboxTables.of(Optional.of(pipeline));
        return target.database()
                .flatMap(database -> target.kafka()
                        .flatMap(client -> new AddressCheck(database)
                                .ofKafka(outbox, pipeline.slot().stream().toList(), client)))
                .flatMap(wrong -> unlessAccepted(wrong, target));
    }

    private static Optional<Problem> unlessAccepted(Misdirection wrong, DeploymentRequest target) {
        return Optional.of(wrong.finding()).filter(finding -> !target.accepted().contains(finding.code()));
    }
}
