package io.outboxcdc.cli.connector;

import io.outboxcdc.cli.arguments.ConnectorArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.pipeline.binding.PipelineIdentity;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.connect.WorkerAnswer.Demand;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.cli.arguments.ConnectorArgument.EVIDENCE_TIMEOUT;

/** Refuses to change a connector whose worker logs in to another server than the command does. */
record WorkerVeto(ConnectorArgument connect, DatabaseAddress database) {

    void beforeOffsetChange(String name) {
        check(connect.client(), name, connect.demand());
    }

    void beforeStateChange(String name) {
        check(connect.target(Set.of(), Map.of()).client(EVIDENCE_TIMEOUT), name, Demand.NO_OTHER_SERVER);
    }

    private void check(ConnectClient client, String name, Demand demand) {
        Optional<Map<String, String>> settings = connect.client()
                .config(name)
                .filter(found -> !Pipeline.of(found).readsBinlog());
        settings.flatMap(found ->
                        ownServer().flatMap(own -> objection(WorkerAnswer.ask(client, name, found), own, demand)))
                .ifPresent(objection -> {
                    throw new CommandFailure("Nothing was changed: " + objection);
                });
    }

    private Optional<String> objection(WorkerAnswer answer, ServerIdentity own, Demand demand) {
        return PipelineIdentity.ofConnector(connect.url(), answer, own)
                .map(wrong -> wrong.problem() + ". " + wrong.fix())
                .or(() -> answer.ignoringReplicasOf(own).objection(own, demand));
    }

    private Optional<ServerIdentity> ownServer() {
        try (Connection connection = database.connect(EVIDENCE_TIMEOUT)) {
            return Optional.of(ServerIdentity.read(connection));
        } catch (SQLException e) {
            // A connector is often stopped because its database is down.
            return Optional.empty();
        }
    }
}
