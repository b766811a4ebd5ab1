package io.outboxcdc.monitor.act;

import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Asks the worker whether a connector could log in now, and to which server. While it cannot, a restart would fail a task that is
 * waiting or still connected, and would lengthen the backoff of a failed one. Not thread-safe.
 */
final class LoginProbe {
    private static final Duration INTERVAL = Duration.ofSeconds(15);

    enum Login {
        /** Also without an answer: a proxy that forbids the request must not disable restarts. */
        POSSIBLE,
        REFUSED,
        /** A copy's monitor takes its original's failed connector for its own. */
        TO_ANOTHER_SERVER
    }

    private record Obstacle(Instant time, Login login) {}

    private final Map<ConnectorRef, Obstacle> obstacles = new HashMap<>();

    Login probe(
            Instant now,
            ConnectClient connect,
            ConnectorRef connector,
            ConnectorFacts facts,
            Optional<ServerFacts> own) {
        Obstacle last = obstacles.get(connector);
        if (last != null && Duration.between(last.time, now).abs().compareTo(INTERVAL) < 0) {
            return last.login;
        }
        Login login = login(WorkerAnswer.ask(connect, facts.name(), facts.config()), own);
        if (login != Login.POSSIBLE) {
            obstacles.put(connector, new Obstacle(now, login));
        }
        return login;
    }

    private static Login login(WorkerAnswer answer, Optional<ServerFacts> own) {
        if (answer.loginError().isPresent()) {
            return Login.REFUSED;
        }
        // The sample has compared the database's name. The server is asked for again, since a name can lead elsewhere
        // by now.
        boolean another = own.flatMap(server -> answer.server()
                        .map(read -> new ServerIdentity(server.started(), server.inRecovery(), read.database())))
                .flatMap(server -> answer.ignoringReplicasOf(server).otherServer(server))
                .isPresent();
        return another ? Login.TO_ANOTHER_SERVER : Login.POSSIBLE;
    }
}
