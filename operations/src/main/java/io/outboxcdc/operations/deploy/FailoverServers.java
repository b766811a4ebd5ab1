package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.FailoverChecks;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.LoginFailure;
import io.outboxcdc.pipeline.postgres.catalog.ClusterNode;
import io.outboxcdc.pipeline.postgres.catalog.Patroni;
import io.outboxcdc.service.ConnectionFailure;

import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the primary, its standbys and Patroni for the failover checks. */
public record FailoverServers(DatabaseAddress database, List<DatabaseAddress> standbys, Optional<URI> patroniUrl) {

    /** Warnings and notes only; none if the {@code known} findings say that the database is unreadable. */
    public List<Problem> findings(Pipeline pipeline, List<Problem> known) {
        List<Problem> findings = new ArrayList<>();
        if (pipeline.slot().isEmpty()
                || known.stream().anyMatch(found -> found.code().equals("DATABASE"))) {
            return findings;
        }
        String slot = pipeline.slot().get();
        read(database, slot, findings).ifPresent(primary -> {
            Map<String, ClusterNode> nodes = new HashMap<>();
            for (DatabaseAddress address : standbys) {
                read(address, slot, findings)
                        .ifPresent(node -> nodes.put(address.url().servers().get(0), node));
            }
            findings.addAll(
                    FailoverChecks.run(slot, primary, nodes, patroniUrl().flatMap(url -> read(url, findings))));
        });
        return findings;
    }

    private static Optional<ClusterNode> read(DatabaseAddress address, String slot, List<Problem> findings) {
        try (Connection connection = address.connect()) {
            return Optional.of(ClusterNode.read(connection, slot));
        } catch (SQLException e) {
            Problem failure = LoginFailure.problem(e);
            findings.add(unreadable("server " + address, failure.cause()).withSteps(failure.steps()));
            return Optional.empty();
        }
    }

    private static Optional<Patroni> read(URI url, List<Problem> findings) {
        try {
            return Optional.of(Patroni.read(url));
        } catch (IOException e) {
            findings.add(unreadable("Patroni at " + url, ConnectionFailure.why(e)));
            return Optional.empty();
        }
    }

    private static Problem unreadable(String object, String reason) {
        return Problem.warning(
                FailoverChecks.NOT_CHECKED,
                object,
                "cannot read " + object + ": " + reason,
                "Check the address, and that it is running.");
    }
}
