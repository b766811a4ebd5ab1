package io.outboxcdc.health.internal.binding;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.model.Shard;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.health.internal.binding.ConnectorSearch.DEFAULT;

/** Chooses a pipeline from whichever sources answer. A service keeps its finder, which remembers what it saw. Not thread-safe. */
public final class PipelineFinder {

    /** A publication outlives a lost slot, and has the same name. */
    private static final String NAMES =
            "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() UNION SELECT pubname FROM pg_publication";

    private final Optional<DatabaseAddress> database;
    private final Optional<ConnectReader> connect;
    private final Optional<ConnectorSearch> search;
    private final boolean described;
    private final Sightings sightings = new Sightings();

    /**
     * @param timeout for each request
     * @param described whether the user gave a table or slot, which need not be any connector's. Unless a connector has the default
     *     name, none is then chosen
     */
    public PipelineFinder(
            Optional<ConnectTarget> cluster, Optional<DatabaseAddress> database, Duration timeout, boolean described) {
        this.database = database;
        this.connect = cluster.map(target -> new ConnectReader(target, timeout));
        this.search = cluster.flatMap(target -> database.map(address -> new ConnectorSearch(address, target, timeout)));
        this.described = described;
    }

    public PipelineChoice find() {
        if (connect.isEmpty()) {
            return installed(Certainty.UNCHECKED, "");
        }
        Reading<Map<String, ConnectorFacts>> listed = connect.get().read();
        if (listed.value().isEmpty()) {
            return installed(Certainty.UNLISTED, listed.reason().orElse(""));
        }
        Map<String, ConnectorFacts> deployed = listed.value().get();
        if (described && ConnectorFacts.withShards(deployed, DEFAULT).isEmpty()) {
            return absent(DEFAULT);
        }
        if (search.isEmpty()) {
            return byName(deployed, "No --jdbc-url shows which is yours.", Optional.empty());
        }
        boolean loggedIn = false;
        try (Connection connection = search.get().connect()) {
            loggedIn = true;
            return byEvidence(search.get(), connection, deployed);
        } catch (SQLException e) {
            // A pooler may accept a login without its server, and may have its own name for the database.
            Optional<DatabaseAddress> direct = loggedIn
                    ? Optional.empty()
                    : database.filter(address -> !new FailedLogin(address, e).mayBeAtPooler());
            return byName(deployed, "Database: " + SqlErrors.firstLine(e), direct.map(DatabaseAddress::database));
        }
    }

    private PipelineChoice byEvidence(
            ConnectorSearch search, Connection connection, Map<String, ConnectorFacts> deployed) throws SQLException {
        ConnectorSearch.Result result = search.once(
                connection,
                ConnectorSearch.withRivals(deployed, PipelineChoice::isProposed),
                sightings.prior(deployed));
        List<Claim> claims = result.claims().stream()
                .filter(claim -> PipelineChoice.isProposed(claim.connector()))
                .toList();
        Optional<PipelineChoice> choice = sightings.choose(claims, result.server());
        String meant = sightings.pipeline().orElse(DEFAULT);
        // A connector without a claim reads MySQL or MariaDB.
        return choice.orElseGet(() -> ConnectorFacts.withShards(deployed, meant).isEmpty()
                ? absent(meant)
                : byName(deployed, "Connector " + meant + " does not read PostgreSQL.", Optional.empty()));
    }

    private PipelineChoice byName(Map<String, ConnectorFacts> deployed, String reason, Optional<String> ownDatabase) {
        List<ConnectorFacts> candidates = deployed.values().stream()
                .filter(connector -> ConnectorSearch.isDefault(connector.name())
                        || !connector.pipeline().routers().isEmpty())
                .toList();
        List<String> names = candidates.stream()
                .map(connector -> Shard.of(connector.name()).base())
                .distinct()
                .sorted()
                .toList();
        if (sightings.pipeline().isPresent() || names.isEmpty()) {
            return PipelineChoice.unchecked(sightings.pipeline().orElse(DEFAULT), reason);
        }
        if (names.size() > 1) {
            return PipelineChoice.several(names, reason);
        }
        return ownDatabase
                .flatMap(own -> Candidate.otherDatabase(candidates.get(0), own))
                .map(other -> new PipelineChoice(
                        names.get(0),
                        Certainty.UNPROVEN,
                        "Connector " + names.get(0) + " reads database " + other + ", not " + ownDatabase.get() + "."
                                + PipelineChoice.ADVICE + " " + reason,
                        true))
                .orElseGet(() -> PipelineChoice.unchecked(names.get(0), reason));
    }

    /** Without Connect, the names are those that {@code outboxctl init} pairs with the database's slots. */
    private PipelineChoice installed(Certainty certainty, String reason) {
        List<String> names = sightings
                .pipeline()
                .map(List::of)
                .orElseGet(() -> database.filter(any -> !described)
                        .map(PipelineFinder::installedNames)
                        .orElse(List.of()));
        if (names.isEmpty() || names.contains(DEFAULT)) {
            return new PipelineChoice(DEFAULT, certainty, reason, true);
        }
        return names.size() == 1
                ? new PipelineChoice(names.get(0), certainty, reason, true)
                : PipelineChoice.several(names, reason);
    }

    private static List<String> installedNames(DatabaseAddress database) {
        try (Connection connection = database.connect(Map.of("loginTimeout", "3", "socketTimeout", "3"))) {
            return Sql.texts(connection, NAMES).stream()
                    .map(name -> Shard.of(name).base())
                    .filter(name -> name.equals(DEFAULT) || name.endsWith("_outbox"))
                    .map(slot -> slot.replaceFirst("_outbox$", "").replace('_', '-'))
                    .distinct()
                    .sorted()
                    .toList();
        } catch (SQLException e) {
            return List.of();
        }
    }

    private static PipelineChoice absent(String name) {
        return PipelineChoice.unchecked(
                name, "There is no connector " + name + ". Check --connect-url and --connector.");
    }
}
