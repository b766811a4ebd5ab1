package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.pipeline.binding.ConnectorSearch.DEFAULT;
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
    private final History history = new History();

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
        this.search = cluster.flatMap(target -> database.map(db -> new ConnectorSearch(db, target, timeout)));
        this.slotOrTableGiven = slotOrTableGiven;
    }

    public PipelineChoice find() {
        if (connect.isEmpty()) {
            return bySlotNames(Standing.UNCHECKED, "");
        }
        Reading<Map<String, ConnectorFacts>> listed = connect.get().read();
        if (listed.value().isEmpty()) {
            return bySlotNames(Standing.GUESSED, listed.reason().orElse(""));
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
        history.pinned = Optional.of(pipeline);
        PipelineChoice choice = find();
        return choice.name().equals(pipeline)
                ? choice
                : new PipelineChoice(
                        pipeline, Standing.FOREIGN, "Connector " + pipeline + " does not read this database." + ADVICE);
    }

    private PipelineChoice byEvidence(ConnectorSearch search, Map<String, ConnectorFacts> deployed) {
        Connection connection;
        try {
            connection = search.openDatabase();
        } catch (SQLException e) {
            // The URL's database name can still expose a wrong connector, unless it may be a pooler's alias.
            Optional<String> ownDatabase =
                    database.filter(address -> !mayBeAtPooler(address, e)).map(DatabaseAddress::database);
            return byConnectorNames(deployed, "Database: " + SqlErrors.firstLine(e), ownDatabase);
        }
        try (connection) {
            ConnectorSearch.Result result =
                    search.run(connection, deployed, PipelineChoice::looksLikeOutbox, history.rule(deployed));
            return history.choose(result.claims(), result.server()).orElseGet(() -> withoutClaim(deployed));
        } catch (SQLException e) {
            // A pooler may accept a login without its server, so the URL's database name proves nothing here.
            return byConnectorNames(deployed, "Database: " + SqlErrors.firstLine(e), Optional.empty());
        }
    }

    /** The search has no result for the pinned or default pipeline: it is missing, or it reads MySQL or MariaDB. */
    private PipelineChoice withoutClaim(Map<String, ConnectorFacts> deployed) {
        String name = history.pinned.orElse(DEFAULT);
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
        if (history.pinned.isPresent() || names.isEmpty()) {
            return new PipelineChoice(history.pinned.orElse(DEFAULT), Standing.UNCHECKED, reason);
        }
        if (names.size() > 1) {
            return PipelineChoice.several(names, reason);
        }
        String name = names.get(0);
        return ownDatabase
                .flatMap(own -> Candidate.otherDatabase(candidates.get(0), own))
                .map(other -> "Connector " + name + " reads database " + other + ", not " + ownDatabase.get() + ".")
                .map(doubt -> new PipelineChoice(name, Standing.DOUBTFUL, doubt + ADVICE + " " + reason))
                .orElseGet(() -> new PipelineChoice(name, Standing.UNCHECKED, reason));
    }

    private PipelineChoice bySlotNames(Standing standing, String reason) {
        if (history.pinned.isPresent() || slotOrTableGiven || database.isEmpty()) {
            return new PipelineChoice(history.pinned.orElse(DEFAULT), standing, reason);
        }
        List<String> names = installedNames(database.get());
        if (names.size() > 1 && !names.contains(DEFAULT)) {
            return PipelineChoice.several(names, reason);
        }
        return new PipelineChoice(names.size() == 1 ? names.get(0) : DEFAULT, standing, reason);
    }

    /** The connector names that {@code outboxctl init} pairs with the database's slots; none if it cannot be read. */
    private static List<String> installedNames(DatabaseAddress database) {
        try (Connection connection = database.connect(DatabaseAddress.BRIEF)) {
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
        return new PipelineChoice(name, Standing.UNCHECKED, reason);
    }

    /** Whether something accepts connections that PostgreSQL does not answer. PgBouncer stalls or refuses them while its server is down. */
    private static boolean mayBeAtPooler(DatabaseAddress database, SQLException failure) {
        return String.valueOf(failure.getSQLState()).startsWith("08")
                && database.url().servers().stream().anyMatch(PipelineFinder::accepts);
    }

    private static boolean accepts(String server) {
        int colon = server.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1))),
                    (int) DatabaseAddress.BRIEF.toMillis());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** What a service has seen connectors do, since a restore or a failure erases the evidence. It holds until their address changes. */
    static final class History {

        private record Reader(String name, String address) {
            static Reader of(ConnectorFacts connector) {
                return new Reader(connector.name(), connector.database());
            }
        }

        /** Whether each connector was last seen reading this server, or another. */
        private final Map<Reader, Boolean> readsHere = new HashMap<>();

        /** The chosen pipeline, once it was seen to read its slot. A pipeline that is added later does not replace it. */
        private Optional<String> pinned = Optional.empty();

        BindingRule rule(Map<String, ConnectorFacts> deployed) {
            Map<Boolean, Set<String>> names = deployed.values().stream()
                    .map(Reader::of)
                    .filter(readsHere::containsKey)
                    .collect(Collectors.groupingBy(
                            readsHere::get, Collectors.mapping(Reader::name, Collectors.toSet())));
            return new BindingRule(Set.of(), names.getOrDefault(true, Set.of()), names.getOrDefault(false, Set.of()));
        }

        /** Returns empty if the pinned pipeline has no claim, or if none is pinned and no claim can be chosen. */
        Optional<PipelineChoice> choose(List<Claim> claims, ServerEvidence server) {
            Set<String> reading = new HashSet<>();
            for (Claim claim : claims) {
                if (claim.standing() == Standing.OURS && claim.candidate().mayBeReading()) {
                    readsHere.put(Reader.of(claim.connector()), true);
                    reading.add(claim.pipeline());
                } else if (claim.readsElsewhere() || claim.standing() == Standing.FOREIGN) {
                    readsHere.put(Reader.of(claim.connector()), false);
                }
            }
            List<Claim> shards = claims.stream()
                    .filter(claim -> pinned.equals(Optional.of(claim.pipeline())))
                    .toList();
            if (pinned.isPresent()
                    && (shards.isEmpty() || shards.stream().anyMatch(claim -> claim.standing() != Standing.FOREIGN))) {
                return PipelineChoice.among(shards, claims);
            }
            Optional<PipelineChoice> choice = PipelineChoice.of(claims, server);
            pinned = choice.map(PipelineChoice::name).filter(reading::contains);
            return choice;
        }
    }
}
