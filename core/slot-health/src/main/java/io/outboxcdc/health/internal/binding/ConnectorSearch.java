package io.outboxcdc.health.internal.binding;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.health.internal.binding.Candidate.OffsetLook;
import io.outboxcdc.health.internal.binding.ServerEvidence.Slot;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Gathers the evidence for {@link BindingRule} from a database and a Connect cluster. Not thread-safe. */
public final class ConnectorSearch {

    /** The name of the shipped connector, and of its slot. */
    public static final String DEFAULT = "outbox";

    private final DatabaseAddress database;
    private final Set<String> addresses;
    private final ConnectReader connect;
    private final Duration timeout;
    private final OffsetLooks looks = new OffsetLooks();

    /** The result of a search. */
    public record Result(ServerEvidence server, List<Claim> claims) {}

    /** The timeout applies to each request to Connect or the database. */
    public ConnectorSearch(DatabaseAddress database, ConnectTarget cluster, Duration timeout) {
        this.database = database;
        this.addresses = EvidenceReader.addresses(database, cluster.url());
        this.connect = new ConnectReader(cluster.watching(Set.of()), timeout);
        this.timeout = timeout;
    }

    /** The cluster's connectors, without their offsets. */
    public Reading<Map<String, ConnectorFacts>> deployed() {
        return connect.read();
    }

    public Connection connect() throws SQLException {
        String seconds = Long.toString(timeout.toSeconds());
        return database.connect(Map.of("loginTimeout", seconds, "socketTimeout", seconds));
    }

    /** Whether the connector has the default name, or reads the default slot. */
    public static boolean hasDefaultName(ConnectorFacts connector) {
        return isDefault(connector.name())
                || connector
                        .pipeline()
                        .slot()
                        .filter(ConnectorSearch::isDefault)
                        .isPresent();
    }

    /** The proposed connectors, and the others with their slot names, of which one may be the true reader. */
    public static List<ConnectorFacts> withRivals(
            Map<String, ConnectorFacts> deployed, Predicate<ConnectorFacts> proposed) {
        Set<String> slots = deployed.values().stream()
                .filter(proposed)
                .flatMap(connector -> connector.pipeline().slot().stream())
                .collect(Collectors.toSet());
        return deployed.values().stream()
                .filter(connector -> !connector.pipeline().readsBinlog())
                .filter(connector -> proposed.test(connector) || readsOneOf(connector.pipeline(), slots))
                .sorted(Comparator.comparing(ConnectorFacts::name))
                .toList();
    }

    /** For a command. It reads no offset if the database alone confirms every claim, because that can take seconds. */
    Result once(Connection connection, List<ConnectorFacts> connectors, PriorKnowledge prior) throws SQLException {
        Result result = search(connection, connectors, prior, true);
        // A recovery must not wait out a pause that has grown during a Kafka outage.
        looks.forgetFailures();
        return result;
    }

    /** For the monitor, which repeats the search, and whose bindings last. */
    public Result again(Connection connection, List<ConnectorFacts> connectors, PriorKnowledge prior)
            throws SQLException {
        return search(connection, connectors, prior, false);
    }

    private Result search(Connection connection, List<ConnectorFacts> connectors, PriorKnowledge prior, boolean brief)
            throws SQLException {
        EvidenceReader reader = new EvidenceReader(connection);
        ServerEvidence server = reader.read(addresses);
        looks.retain(connectors.stream().map(ConnectorFacts::name).collect(Collectors.toSet()));
        List<Candidate> candidates = candidates(connectors, server).stream()
                .filter(candidate -> candidate.otherDatabase().isEmpty())
                .toList();
        List<Claim> claims = BindingRule.apply(candidates, prior);
        for (Candidate candidate : candidates) {
            // One failure is enough: in a Kafka outage, each request would wait for its timeout.
            if (needsOffset(candidate, claims, prior, brief) && !readOffset(candidate, reader)) {
                break;
            }
        }
        return new Result(server, BindingRule.apply(candidates(connectors, server), prior));
    }

    private List<Candidate> candidates(List<ConnectorFacts> connectors, ServerEvidence server) {
        return connectors.stream()
                .map(connector -> looks.candidate(connector, server))
                .toList();
    }

    private boolean needsOffset(Candidate candidate, List<Claim> claims, PriorKnowledge prior, boolean brief) {
        if (!candidate.hasNamesHere() && !isDefault(candidate.name())) {
            return false;
        }
        List<Claim> ofSlot = claims.stream()
                .filter(claim -> claim.slot().equals(candidate.slot()))
                .toList();
        Optional<Claim> winner = ofSlot.stream()
                .filter(claim -> claim.standing() == Standing.CONFIRMED)
                .findFirst();
        if (winner.isPresent() && prior.named().contains(winner.get().pipeline())) {
            return false;
        }
        boolean readByAnother = ofSlot.size() > 1
                && candidate.server().isRead(candidate.slot())
                && candidate.connector().reported().taskRuns()
                && winner.filter(claim -> !claim.connector().reported().taskRuns())
                        .isPresent();
        if (winner.isEmpty() || readByAnother) {
            return !candidate.hasOtherIdentifier() && looks.hasPaused(candidate, System.nanoTime());
        }
        boolean settled = ofSlot.size() == 1 && (brief || prior.bound().contains(candidate.name()));
        return !settled && looks.isNew(candidate);
    }

    /** Returns whether Connect answered. */
    private boolean readOffset(Candidate candidate, EvidenceReader reader) throws SQLException {
        Optional<Lsn> confirmed =
                Optional.ofNullable(reader.slots().get(candidate.slot())).flatMap(Slot::confirmed);
        Optional<Optional<StoredOffset>> offset =
                connect.offsetOf(candidate.connector()).value();
        Lsn end = reader.end();
        looks.put(candidate, offset.map(stored -> new OffsetLook(confirmed, stored, end)), System.nanoTime());
        return offset.isPresent();
    }

    private static boolean readsOneOf(Pipeline pipeline, Set<String> slots) {
        return (pipeline.usesOutboxConnector()
                        || pipeline.settings().plugin("connector.class").startsWith("Postgres"))
                && pipeline.slot().filter(slots::contains).isPresent();
    }

    static boolean isDefault(String name) {
        return Shard.of(name).base().equals(DEFAULT);
    }
}
