package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.deploy.FailoverServers;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.HttpUrl;
import io.outboxcdc.service.PostgresUrl;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The standbys and the Patroni API for the failover checks. */
public final class FailoverArguments {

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
    public void validate(Optional<DatabaseAddress> database) {
        if ((patroniUrl().isPresent() || !standbys.isEmpty()) && database.isEmpty()) {
            throw new UsageError("--standby and --patroni-url require --jdbc-url.");
        }
        database.ifPresent(this::addresses);
    }

    public List<Problem> findings(Optional<DatabaseAddress> database, Pipeline pipeline, List<Problem> known) {
        return database.map(primary ->
                        new FailoverServers(primary, addresses(primary), patroniUrl()).findings(pipeline, known))
                .orElse(List.of());
    }

    private Optional<URI> patroniUrl() {
        try {
            return Optional.ofNullable(patroniUrl).map(url -> HttpUrl.parse(url, "Patroni needs none for reading"));
        } catch (IllegalArgumentException e) {
            throw new UsageError("--patroni-url " + e.getMessage());
        }
    }

    private List<DatabaseAddress> addresses(DatabaseAddress primary) {
        Map<String, String> parameters = new HashMap<>(primary.url().parameters());
        parameters.remove("targetServerType");

        try {
            return standbys.stream()
                    .flatMap(text ->
                            PostgresUrl.parse(text.contains("://") ? text : "postgresql://" + text, Map.of())
                                    .servers()
                                    .stream())
                    .map(server ->
                            new DatabaseAddress(new PostgresUrl(List.of(server), primary.database(), parameters)))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new UsageError("--standby: " + e.getMessage());
        }
    }
}
