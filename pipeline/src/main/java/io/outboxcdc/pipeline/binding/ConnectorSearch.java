package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Candidate.OffsetLook;
import io.outboxcdc.pipeline.binding.ServerEvidence.Slot;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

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

/**
 * Finds out which connectors read this database's slots. It gathers evidence from the database and from Connect, and
 * {@link BindingRule} turns that into a claim for each connector. Reading an offset can take seconds, so a search reads
 * only those that could change its result, and caches them for later searches. Not thread-safe.
 */
public final class ConnectorSearch {

    /** The name of the shipped connector, and of its slot. */
    public static final String DEFAULT = "outbox";

    public enum Purpose {
        /** A command or a recovery needs a quick answer. */
        COMMAND,
        /** The monitor's bindings last, so it also reads the offset of a connector that has no rival. */
        MONITOR
    }

    public record Result(ServerEvidence server, List<Claim> claims) {}

    private final Purpose purpose;
    private final DatabaseAddress database;
    private final Set<String> addresses;
    private final ConnectReader connect;
    private final Duration timeout;
    private final OffsetLooks offsetCache = new OffsetLooks();

    /** The timeout applies to each request to Connect or the database. */
    public ConnectorSearch(Purpose purpose, DatabaseAddress database, ConnectTarget cluster, Duration timeout) {
        this.purpose = purpose;
        this.database = database;
        this.addresses = EvidenceReader.addresses(database, cluster.url());
        this.connect = new ConnectReader(cluster.watching(Set.of()), timeout);
        this.timeout = timeout;
    }

    /** The cluster's connectors, without their offsets. */
    public Reading<Map<String, ConnectorFacts>> deployed() {
        return connect.read();
    }

    public Connection openDatabase() throws SQLException {
        String seconds = Long.toString(timeout.toSeconds());
        return database.connect(Map.of("loginTimeout", seconds, "socketTimeout", seconds));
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
            PriorKnowledge prior)
            throws SQLException {
        List<ConnectorFacts> connectors = withRivals(deployed, wanted);
        EvidenceReader reader = new EvidenceReader(connection);
        ServerEvidence server = reader.read(addresses);
        offsetCache.retain(connectors.stream().map(ConnectorFacts::name).collect(Collectors.toSet()));
        refreshOffsets(offsetCache.candidates(connectors, server), prior, reader);
        // The candidates are built again, with the new offsets.
        List<Claim> claims = BindingRule.apply(offsetCache.candidates(connectors, server), prior).stream()
                .filter(claim -> wanted.test(claim.connector()))
                .toList();
        if (purpose == Purpose.COMMAND) {
            // A recovery must not wait out a backoff that has grown during a Kafka outage.
            offsetCache.forgetFailures();
        }
        return new Result(server, claims);
    }

    /** Applies the rule to the offsets that are cached so far, and reads those that could change its result. */
    private void refreshOffsets(List<Candidate> all, PriorKnowledge prior, EvidenceReader reader) throws SQLException {
        List<Candidate> candidates =
                all.stream().filter(each -> each.otherDatabase().isEmpty()).toList();
        Map<String, List<Claim>> claimsBySlot =
                BindingRule.apply(candidates, prior).stream().collect(Collectors.groupingBy(Claim::slot));
        for (Candidate candidate : candidates) {
            List<Claim> claimsToSlot = claimsBySlot.getOrDefault(candidate.slot(), List.of());
            // Stop at the first failure: in a Kafka outage, each request would wait for its timeout.
            if (needsOffset(candidate, claimsToSlot, prior) && !tryReadOffset(candidate, reader)) {
                break;
            }
        }
    }

    private boolean needsOffset(Candidate candidate, List<Claim> claimsToSlot, PriorKnowledge prior) {
        if (!candidate.hasSlotOrPublicationHere() && !isDefault(candidate.name())) {
            return false;
        }
        Optional<Claim> winner = claimsToSlot.stream()
                .filter(claim -> claim.standing() == Standing.CONFIRMED)
                .findFirst();
        if (winner.isPresent() && prior.named().contains(winner.get().pipeline())) {
            // No offset overrules the user.
            return false;
        }
        boolean mayBeReading = candidate.taskRuns() && candidate.slotIsActive();
        if (winner.isEmpty() || (mayBeReading && !winner.get().taskRuns())) {
            // The slot's reader is unknown, and any new offset may reveal it, so poll with a backoff.
            return !candidate.hasOtherSystemId() && offsetCache.isDue(candidate, System.nanoTime());
        }
        // The winner is verified with one reading of each offset, unless it has no rival and is trusted already.
        boolean trusted = purpose == Purpose.COMMAND || prior.bound().contains(candidate.name());
        return (claimsToSlot.size() > 1 || !trusted) && offsetCache.isNew(candidate);
    }

    /** Caches the offset or the failure, and returns whether Connect answered. */
    private boolean tryReadOffset(Candidate candidate, EvidenceReader reader) throws SQLException {
        // Slot, offset, end of the WAL: in this order, concurrent progress cannot look like a mismatch.
        Optional<Lsn> confirmed =
                Optional.ofNullable(reader.slots().get(candidate.slot())).flatMap(Slot::confirmed);
        Reading<Optional<ConnectorOffset>> answer = connect.offsetOf(candidate.connector());
        Lsn end = reader.end();
        Optional<OffsetLook> look = answer.value().map(offset -> new OffsetLook(confirmed, offset, end));
        offsetCache.put(candidate, look, System.nanoTime());
        return look.isPresent();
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
