package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.pipeline.binding.ConnectorSearch.DEFAULT;
import static io.outboxcdc.pipeline.binding.ConnectorSearch.Purpose.COMMAND;
import static io.outboxcdc.pipeline.binding.PipelineChoice.ADVICE;

/**
 * Chooses the pipeline for a command that names no connector. A pipeline is a connector or its shards. The choice rests
 * on evidence if both Connect and the database answer, on connector names if only Connect does, and otherwise on slot
 * names. A service keeps its finder, whose history pins a pipeline once it is seen reading its slot. Not thread-safe.
 */
public final class PipelineFinder {

    /** A publication outlives a lost slot, and has the same name. */
    private static final String NAMES =
            "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() UNION SELECT pubname FROM pg_publication";

    private final Optional<DatabaseAddress> database;
    private final Optional<ConnectReader> connect;
    private final Optional<ConnectorSearch> search;
    private final boolean slotOrTableGiven;
    private final ConnectorHistory history = new ConnectorHistory();

    /**
     * @param timeout for each request
     * @param slotOrTableGiven whether the user gave one. It may belong to no connector, so no other name is guessed
     *     in place of a missing default connector
     */
    public PipelineFinder(
            Optional<ConnectTarget> cluster,
            Optional<DatabaseAddress> database,
            Duration timeout,
            boolean slotOrTableGiven) {
        this.database = database;
        this.connect = cluster.map(target -> new ConnectReader(target, timeout));
        this.search = cluster.flatMap(target -> database.map(db -> new ConnectorSearch(COMMAND, db, target, timeout)));
        this.slotOrTableGiven = slotOrTableGiven;
    }

    public PipelineChoice find() {
        if (connect.isEmpty()) {
            return bySlotNames(Certainty.EVIDENCE_UNREAD, "");
        }
        Reading<Map<String, ConnectorFacts>> listed = connect.get().read();
        if (listed.value().isEmpty()) {
            return bySlotNames(Certainty.CONNECT_UNREAD, listed.reason().orElse(""));
        }
        Map<String, ConnectorFacts> deployed = listed.value().get();
        if (slotOrTableGiven && ConnectorFacts.withShards(deployed, DEFAULT).isEmpty()) {
            return absent(DEFAULT);
        }
        return search.isPresent()
                ? byEvidence(search.get(), deployed)
                : byConnectorNames(deployed, "No --jdbc-url shows which is yours.", Optional.empty());
    }

    /** How certain it is that this pipeline is the database's. It never chooses another. */
    public PipelineChoice check(String pipeline) {
        history.pin(pipeline);
        PipelineChoice choice = find();
        return choice.name().equals(pipeline)
                ? choice
                : PipelineChoice.inferred(
                        pipeline,
                        Certainty.FOREIGN,
                        "Connector " + pipeline + " does not read this database." + ADVICE);
    }

    private PipelineChoice byEvidence(ConnectorSearch search, Map<String, ConnectorFacts> deployed) {
        Connection connection;
        try {
            connection = search.openDatabase();
        } catch (SQLException e) {
            // The URL's database name can still expose a wrong connector, unless it may be a pooler's alias.
            Optional<String> ownDatabase = database.filter(address -> !new FailedLogin(address, e).mayBeAtPooler())
                    .map(DatabaseAddress::database);
            return byConnectorNames(deployed, "Database: " + SqlErrors.firstLine(e), ownDatabase);
        }
        try (connection) {
            history.forgetMoved(deployed);
            ConnectorSearch.Result result =
                    search.run(connection, deployed, PipelineChoice::looksLikeOutbox, history.knowledge());
            return history.recordAndChoose(result.claims(), result.server()).orElseGet(() -> withoutClaim(deployed));
        } catch (SQLException e) {
            // A pooler may accept a login without its server, so the URL's database name proves nothing here.
            return byConnectorNames(deployed, "Database: " + SqlErrors.firstLine(e), Optional.empty());
        }
    }

    /** The search has no result for the pinned or default pipeline: it is missing, or it reads MySQL or MariaDB. */
    private PipelineChoice withoutClaim(Map<String, ConnectorFacts> deployed) {
        String name = history.pinnedPipeline().orElse(DEFAULT);
        return ConnectorFacts.withShards(deployed, name).isEmpty()
                ? absent(name)
                : byConnectorNames(deployed, "Connector " + name + " does not read PostgreSQL.", Optional.empty());
    }

    /** If {@code ownDatabase} is known, a lone connector that reads another database is marked as possibly foreign. */
    private PipelineChoice byConnectorNames(
            Map<String, ConnectorFacts> deployed, String reason, Optional<String> ownDatabase) {
        List<ConnectorFacts> candidates = deployed.values().stream()
                .filter(connector -> ConnectorSearch.isDefault(connector.name())
                        || !connector.pipeline().routers().isEmpty())
                .toList();
        List<String> names = candidates.stream()
                .map(connector -> Shard.of(connector.name()).base())
                .distinct()
                .sorted()
                .toList();
        if (history.pinnedPipeline().isPresent() || names.isEmpty()) {
            return PipelineChoice.inferred(history.pinnedPipeline().orElse(DEFAULT), Certainty.EVIDENCE_UNREAD, reason);
        }
        if (names.size() > 1) {
            return PipelineChoice.several(names, reason);
        }
        String name = names.get(0);
        return ownDatabase
                .flatMap(own -> Candidate.otherDatabase(candidates.get(0), own))
                .map(other -> "Connector " + name + " reads database " + other + ", not " + ownDatabase.get() + ".")
                .map(doubt -> PipelineChoice.inferred(name, Certainty.POSSIBLY_FOREIGN, doubt + ADVICE + " " + reason))
                .orElseGet(() -> PipelineChoice.inferred(name, Certainty.EVIDENCE_UNREAD, reason));
    }

    private PipelineChoice bySlotNames(Certainty certainty, String reason) {
        if (history.pinnedPipeline().isPresent() || slotOrTableGiven || database.isEmpty()) {
            return PipelineChoice.inferred(history.pinnedPipeline().orElse(DEFAULT), certainty, reason);
        }
        List<String> names = installedNames(database.get());
        if (names.size() > 1 && !names.contains(DEFAULT)) {
            return PipelineChoice.several(names, reason);
        }
        return PipelineChoice.inferred(names.size() == 1 ? names.get(0) : DEFAULT, certainty, reason);
    }

    /** The connector names that {@code outboxctl init} pairs with the database's slots; none if it cannot be read. */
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
        String reason = "There is no connector " + name + ". Check --connect-url and --connector.";
        return PipelineChoice.inferred(name, Certainty.EVIDENCE_UNREAD, reason);
    }
}
