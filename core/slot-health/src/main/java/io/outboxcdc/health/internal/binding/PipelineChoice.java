package io.outboxcdc.health.internal.binding;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.model.Shard;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import static io.outboxcdc.health.internal.binding.ConnectorSearch.DEFAULT;

/**
 * The pipelines that a command could mean when no connector is named.
 *
 * @param names of connectors, without shard suffixes; the default name if nothing is found
 * @param claim the best claim of the only pipeline; empty if there are several, it is not deployed, or a source was not read
 */
public record PipelineChoice(List<String> names, Optional<Claim> claim) {

    /** A publication outlives a lost slot, and has the same name. */
    private static final String NAMES =
            "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() UNION SELECT pubname FROM pg_publication";

    /** Without both sources there is no evidence, so the other's names decide. The command reports an unreadable source itself. */
    public static PipelineChoice find(
            Optional<ConnectTarget> cluster, Optional<DatabaseAddress> database, Duration timeout) {
        if (cluster.isEmpty()) {
            return byName(database.map(PipelineChoice::installed).orElse(Stream.empty()));
        }
        if (database.isEmpty()) {
            return byName(routing(
                    new ConnectReader(cluster.get(), timeout).read().value().orElse(Map.of())));
        }
        ConnectorSearch search = new ConnectorSearch(database.get(), cluster.get(), timeout);
        Optional<Map<String, ConnectorFacts>> deployed = search.deployed().value();
        if (deployed.isEmpty()) {
            return byName(installed(database.get()));
        }
        try (Connection connection = search.connect()) {
            return of(search.once(connection, ConnectorSearch.withRivals(deployed.get(), PipelineChoice::isProposed)));
        } catch (SQLException e) {
            return byName(routing(deployed.get()));
        }
    }

    static PipelineChoice of(ConnectorSearch.Result result) {
        List<Claim> claims = result.claims().stream()
                .filter(claim -> isProposed(claim.connector()))
                .toList();
        List<Claim> possible = claims.stream()
                .filter(claim -> claim.standing().allowsCommands() || claim.standing() == Standing.UNCONFIRMED)
                .toList();
        Predicate<Claim> ours = claim -> claim.standing().allowsCommands();
        Predicate<Claim> defaultName = claim -> ConnectorSearch.isDefault(claim.name());
        Predicate<Claim> defaultSlot = claim -> ConnectorSearch.isDefault(claim.slot());
        // An installed default pipeline is meant even while its connector is missing.
        boolean installed = Stream.concat(
                        result.server().slots().keySet().stream(), result.server().publications().stream())
                .anyMatch(ConnectorSearch::isDefault);
        List<Claim> chosen = Stream.of(ours.and(defaultName), ours.and(defaultSlot), defaultSlot.or(any -> !installed))
                .map(test -> possible.stream().filter(test).toList())
                .filter(matches -> !matches.isEmpty())
                .findFirst()
                .orElseGet(() -> claims.stream().filter(defaultName).toList());
        List<String> names =
                chosen.stream().map(Claim::pipeline).distinct().sorted().toList();
        return new PipelineChoice(
                names.isEmpty() ? List.of(DEFAULT) : names,
                chosen.stream().min(Comparator.comparing(Claim::standing)).filter(any -> names.size() == 1));
    }

    private static boolean isProposed(ConnectorFacts connector) {
        return ConnectorSearch.hasDefaultName(connector)
                || !connector.pipeline().routers().isEmpty();
    }

    private static PipelineChoice byName(Stream<String> found) {
        List<String> names = found.distinct().sorted().toList();
        return new PipelineChoice(
                names.isEmpty() || names.contains(DEFAULT) ? List.of(DEFAULT) : names, Optional.empty());
    }

    private static Stream<String> routing(Map<String, ConnectorFacts> deployed) {
        return deployed.values().stream()
                .filter(connector -> ConnectorSearch.isDefault(connector.name())
                        || !connector.pipeline().routers().isEmpty())
                .map(connector -> Shard.of(connector.name()).base());
    }

    /** The connector names that {@code outboxctl init} pairs with the database's slots. */
    private static Stream<String> installed(DatabaseAddress database) {
        try (Connection connection = database.connect(Map.of("loginTimeout", "3", "socketTimeout", "3"))) {
            return Sql.texts(connection, NAMES).stream()
                    .map(name -> Shard.of(name).base())
                    .filter(name -> name.equals(DEFAULT) || name.endsWith("_outbox"))
                    .map(slot -> slot.replaceFirst("_outbox$", "").replace('_', '-'));
        } catch (SQLException e) {
            return Stream.empty();
        }
    }
}
