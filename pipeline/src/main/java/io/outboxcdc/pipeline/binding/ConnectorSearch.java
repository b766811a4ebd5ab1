package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Candidate.OffsetLook;
import io.outboxcdc.pipeline.binding.ServerEvidence.Slot;
import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gathers what {@link BindingRule} needs from the database and from Connect. It asks a worker or reads an offset only where that can
 * change the result, and rarely twice: each is slow, and restarts the timer that reloads a connector's expiring secret. Not thread-safe.
 */
public final class ConnectorSearch {

    /** The name of the shipped connector, and of its slot. */
    public static final String DEFAULT = "outbox";

    private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

    private static final String END =
            "SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END)::text";

    /** What is known of a connector holds while none of this changes. */
    private record Context(
            String name, Map<String, String> config, ServerIdentity server, boolean running, boolean slotActive) {
        static Context of(Candidate candidate) {
            return new Context(
                    candidate.name(),
                    candidate.connector().config(),
                    candidate.server().identity(),
                    candidate.taskRuns(),
                    candidate.slotIsActive());
        }
    }

    private record Known(Optional<ServerIdentity> reads, Optional<OffsetLook> look, long nanos) {}

    public record Result(ServerEvidence server, List<Claim> claims) {}

    private final DatabaseAddress database;
    private final ConnectTarget cluster;
    private final ConnectReader connect;
    private final Duration timeout;
    private final Map<Context, Known> known = new HashMap<>();
    private boolean offsetsFail;

    /** The timeout applies to each request to Connect or the database. */
    public ConnectorSearch(DatabaseAddress database, ConnectTarget cluster, Duration timeout) {
        this.database = database;
        this.cluster = cluster;
        this.connect = new ConnectReader(cluster.watching(Set.of()), timeout);
        this.timeout = timeout;
    }

    /** The cluster's connectors, without their offsets. */
    public Reading<Map<String, ConnectorFacts>> deployed() {
        return connect.read();
    }

    public Connection openDatabase() throws SQLException {
        return database.connect(timeout);
    }

    public static boolean hasDefaultNameOrSlot(ConnectorFacts connector) {
        return isDefault(connector.name())
                || connector.pipeline().slot().stream().anyMatch(ConnectorSearch::isDefault);
    }

    /** The wanted connectors and their rivals: the others that name the same slots, and may be the true readers. */
    public static List<ConnectorFacts> withRivals(
            Map<String, ConnectorFacts> deployed, Predicate<ConnectorFacts> wanted) {
        Set<String> slots = deployed.values().stream()
                .filter(wanted)
                .flatMap(connector -> connector.pipeline().slot().stream())
                .collect(Collectors.toSet());
        return deployed.values().stream()
                .filter(connector -> !connector.pipeline().readsBinlog())
                .filter(connector -> wanted.test(connector) || readsOneOf(connector.pipeline(), slots))
                .sorted(Comparator.comparing(ConnectorFacts::name))
                .toList();
    }

    /** Compares the wanted connectors with their rivals, and returns the claims of the wanted ones. */
    public Result run(
            Connection connection,
            Map<String, ConnectorFacts> deployed,
            Predicate<ConnectorFacts> wanted,
            BindingRule rule)
            throws SQLException {
        ServerEvidence server = ServerEvidence.read(connection, ServerEvidence.addresses(database, cluster.url()));
        List<Candidate> unasked = withRivals(deployed, wanted).stream()
                .map(connector -> new Candidate(connector, server, Optional.empty(), Optional.empty()))
                .toList();
        known.keySet().retainAll(unasked.stream().map(Context::of).toList());
        offsetsFail = false;
        List<Candidate> candidates = new ArrayList<>();
        for (Candidate candidate : unasked) {
            candidates.add(isOpen(candidate, unasked, rule) ? examine(candidate, connection) : candidate);
        }
        return new Result(
                server,
                rule.apply(candidates).stream()
                        .filter(claim -> wanted.test(claim.connector()))
                        .toList());
    }

    /** Whether a connector has ever stored an offset, as far as Connect tells. */
    public boolean hasOffset(Claim claim) {
        return claim.candidate().hasOffset()
                || connect.offsetOf(claim.connector())
                        .value()
                        .flatMap(offset -> offset)
                        .isPresent();
    }

    /** Whether the candidate may be ours, and that is not settled. No evidence overrules the user. */
    private static boolean isOpen(Candidate candidate, List<Candidate> all, BindingRule rule) {
        return !rule.isConfirmed(candidate)
                && (candidate.hasNamesHere() || isDefault(candidate.name()))
                && Candidate.otherDatabase(
                                candidate.connector(),
                                candidate.server().identity().database())
                        .isEmpty()
                && all.stream()
                        .noneMatch(rival -> rule.isNamed(rival) && rival.slot().equals(candidate.slot()));
    }

    /** Asks the worker, and reads the offset only if that cannot tell. */
    private Candidate examine(Candidate candidate, Connection connection) throws SQLException {
        ConnectorFacts connector = candidate.connector();
        Known last = known.get(Context.of(candidate));
        if (last == null || System.nanoTime() - last.nanos() > REPEAT_AFTER.toNanos()) {
            last = new Known(
                    WorkerAnswer.ask(cluster.client(timeout), connector.name(), connector.config())
                            .server(),
                    Optional.empty(),
                    System.nanoTime());
        }
        Candidate found = new Candidate(connector, candidate.server(), last.reads(), last.look());
        if (!found.isConfirmed() && found.otherServer().isEmpty() && !found.hasOffset() && !offsetsFail) {
            found = new Candidate(connector, candidate.server(), last.reads(), readOffset(candidate, connection));
        }
        known.put(Context.of(candidate), new Known(found.reads(), found.look(), last.nanos()));
        return found;
    }

    private Optional<OffsetLook> readOffset(Candidate candidate, Connection connection) throws SQLException {
        // Slot, offset, end of the WAL: in this order, concurrent progress cannot look like a mismatch.
        Optional<Lsn> confirmed = Optional.ofNullable(
                        ServerEvidence.slots(connection).get(candidate.slot()))
                .flatMap(Slot::confirmed);
        Optional<Optional<ConnectorOffset>> answer =
                connect.offsetOf(candidate.connector()).value();
        Lsn end = Lsn.parse(Sql.text(connection, END));
        // In a Kafka outage, each further request would wait for its timeout too.
        offsetsFail = answer.isEmpty();
        return answer.map(offset -> new OffsetLook(confirmed, offset, end));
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
