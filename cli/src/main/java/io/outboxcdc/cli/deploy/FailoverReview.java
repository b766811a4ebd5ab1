package io.outboxcdc.cli.deploy;

import io.outboxcdc.admin.catalog.ClusterNode;
import io.outboxcdc.admin.catalog.Patroni;
import io.outboxcdc.admin.check.FailoverChecks;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.service.ConnectionFailure;
import io.outboxcdc.service.HttpUrl;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.stack.PostgresAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the primary, and the standbys and Patroni that the options name, for the failover checks. */
public final class FailoverReview {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--standby",
            paramLabel = "HOST:PORT",
            description = "Check the slot on this standby, with the login of --jdbc-url. Repeatable.")
    private List<String> standbys = new ArrayList<>();

    @Option(
            names = "--patroni-url",
            paramLabel = "URL",
            description = "Patroni REST API, to check that Patroni keeps the slot.")
    private @Nullable String patroniUrl;

    /** Rejects invalid options before anything is contacted. */
    public void validate(Optional<PostgresAddress> database) {
        if ((patroniUrl().isPresent() || !standbys.isEmpty()) && database.isEmpty()) {
            throw UsageError.of(command, "--standby and --patroni-url require --jdbc-url.");
        }
        database.ifPresent(this::addresses);
    }

    /** Warnings and notes only; none if the {@code known} findings say that the database is unreadable. */
    public List<Finding> findings(Optional<PostgresAddress> database, Pipeline pipeline, List<Finding> known) {
        List<Finding> findings = new ArrayList<>();
        if (database.isEmpty()
                || pipeline.slot().isEmpty()
                || known.stream().anyMatch(found -> found.code().equals("DATABASE"))) {
            return findings;
        }
        String slot = pipeline.slot().get();
        read(database.get(), slot, findings).ifPresent(primary -> {
            Map<String, ClusterNode> nodes = new HashMap<>();
            for (PostgresAddress address : addresses(database.get())) {
                read(address, slot, findings).ifPresent(node -> nodes.put(address.host() + ":" + address.port(), node));
            }
            findings.addAll(
                    FailoverChecks.run(slot, primary, nodes, patroniUrl().flatMap(url -> read(url, findings))));
        });
        return findings;
    }

    private static Optional<ClusterNode> read(PostgresAddress address, String slot, List<Finding> findings) {
        try (Connection connection = address.connect()) {
            return Optional.of(ClusterNode.read(connection, slot));
        } catch (SQLException e) {
            findings.add(unreadable("server " + address, String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    private static Optional<Patroni> read(URI url, List<Finding> findings) {
        try {
            return Optional.of(Patroni.read(url));
        } catch (IOException e) {
            findings.add(unreadable("Patroni at " + url, ConnectionFailure.why(e)));
            return Optional.empty();
        }
    }

    private static Finding unreadable(String object, String reason) {
        return Finding.warning(
                FailoverChecks.NOT_CHECKED,
                object,
                "cannot read " + object + ": " + reason,
                "Check the address, and that it is running.");
    }

    private Optional<URI> patroniUrl() {
        try {
            return Optional.ofNullable(patroniUrl).map(url -> HttpUrl.parse(url, "Patroni needs none for reading"));
        } catch (IllegalArgumentException e) {
            throw UsageError.of(command, "--patroni-url " + e.getMessage());
        }
    }

    private List<PostgresAddress> addresses(PostgresAddress primary) {
        Map<String, String> parameters = new HashMap<>(primary.tls());
        parameters.remove("targetServerType");
        parameters.put("user", primary.user());
        try {
            return standbys.stream()
                    .flatMap(text ->
                            PostgresUrl.parse(text.contains("://") ? text : "postgresql://" + text, Map.of())
                                    .servers()
                                    .stream())
                    .map(server -> PostgresAddress.of(new PostgresUrl(List.of(server), primary.database(), parameters))
                            .withPassword(primary.password()))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw UsageError.of(command, "--standby: " + e.getMessage());
        }
    }
}
