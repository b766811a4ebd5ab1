package io.outboxcdc.monitor.discovery;

import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.binding.Claim;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
import io.outboxcdc.pipeline.binding.ServerEvidence;
import io.outboxcdc.pipeline.binding.Standing;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Turns the claims of one search into bindings.
 *
 * @param named the connectors that the user named
 * @param claims of the connectors that the monitor would watch if they were ours
 */
record BindingUpdate(
        Bindings before,
        Set<String> named,
        Map<String, ConnectorFacts> deployed,
        ConnectorSearch search,
        ServerEvidence server,
        List<Claim> claims) {

    Discovered apply(Connection connection) throws SQLException {
        List<Claim> watched = claims.stream().filter(this::isWatched).toList();
        List<Binding> bindings = new ArrayList<>();
        for (Claim claim : watched) {
            bindings.add(binding(claim, connection));
        }
        before.watched().stream()
                .filter(binding -> isMissed(binding, watched))
                .forEach(binding -> bindings.add(binding.afterAbsence()));
        bindings.sort(Comparator.comparing(Binding::connector));
        boolean defaultTaken = deployed.containsKey(ConnectorSearch.DEFAULT)
                && watched.stream().noneMatch(claim -> claim.name().equals(ConnectorSearch.DEFAULT));
        return new Discovered(
                new Bindings(before.database(), bindings, doubted(), defaultTaken),
                watched.stream()
                        .collect(Collectors.toMap(
                                Claim::name, claim -> claim.connector().pipeline())),
                watched.stream()
                        .filter(claim -> claim.standing() != Standing.OURS
                                && !claim.candidate().hasOffset())
                        .map(Claim::name)
                        .collect(Collectors.toSet()),
                notices(bindings.isEmpty()));
    }

    /** Whether only a change of the connectors can change these bindings. */
    boolean isConclusive(Bindings after) {
        Set<String> slots = after.watched().stream().map(Binding::slot).collect(Collectors.toSet());
        return after.watched().stream().noneMatch(Binding::deleted)
                && claims.stream()
                        .allMatch(claim -> claim.standing() == Standing.OURS
                                ? after.of(claim.name()).isPresent()
                                : claim.standing() == Standing.FOREIGN
                                        && !slots.contains(claim.slot())
                                        && !mayReturn(claim));
    }

    /** A new connector that has yet to create its slot is left for later, because a missing slot would page. */
    private boolean isWatched(Claim claim) {
        boolean hasSlotName = claim.connector().pipeline().slot().isPresent();
        return mayAct(claim)
                && (server.expects(claim.slot())
                        || claim.pipeline().equals(ConnectorSearch.DEFAULT)
                        || before.of(claim.name()).isPresent()
                        || (hasSlotName && (isNamed(claim) || search.hasOffset(claim))));
    }

    /** An unchecked connector is watched, so that an outage at the start hides no fault. The worker is asked before each action. */
    private static boolean mayAct(Claim claim) {
        return claim.standing().permits(Access.CHANGE);
    }

    /** After a failover, a connector's address can come to mean this server. */
    private boolean mayReturn(Claim claim) {
        return claim.readsElsewhere() && server.expects(claim.slot());
    }

    private Binding binding(Claim claim, Connection connection) throws SQLException {
        Pipeline pipeline = claim.connector().pipeline().assuming(claim.slot(), claim.slot());
        String table = new CatalogReader(connection)
                .outboxTables(pipeline).stream()
                        .map(found -> found.id().sql())
                        .findFirst()
                        .or(() -> before.of(claim.name()).map(Binding::table))
                        .orElse("");
        // A name binds only while it is given, so that correcting a wrong one takes effect.
        boolean confirmed = claim.standing() == Standing.OURS
                && (!isNamed(claim) || before.bound(deployed).contains(claim.name()));
        return new Binding(
                claim.name(),
                claim.slot(),
                pipeline.publication().orElse(ConnectorSearch.DEFAULT),
                table,
                claim.connector().database(),
                confirmed,
                0);
    }

    /** Whether a deleted connector's slot still needs it. Dropping and unregistering the slot retires the pipeline. */
    private boolean isMissed(Binding binding, List<Claim> watched) {
        boolean maybeStarting = server.publications().contains(binding.publication())
                && binding.absences() < Binding.ABSENCES_TO_RETIRE;
        return !deployed.containsKey(binding.connector())
                && (server.expects(binding.slot()) || maybeStarting)
                && watched.stream().noneMatch(claim -> claim.slot().equals(binding.slot()));
    }

    private Set<String> doubted() {
        Set<String> doubted = new HashSet<>(before.doubted());
        for (Claim claim : claims) {
            if (mayAct(claim)) {
                doubted.remove(claim.name());
            } else if (claim.readsElsewhere()) {
                doubted.add(claim.name());
            }
        }
        return doubted;
    }

    private List<Notice> notices(boolean nothingWatched) {
        return claims.stream()
                .filter(claim -> claim.standing() == Standing.FOREIGN
                        ? isNamed(claim)
                                || (nothingWatched
                                        && (claim.name().equals(ConnectorSearch.DEFAULT) || mayReturn(claim)))
                        : !mayAct(claim) && claim.isPossible())
                .map(claim -> new Notice(claim.name(), claim.pipeline(), claim.slot(), claim.doubt(), isNamed(claim)))
                .toList();
    }

    private boolean isNamed(Claim claim) {
        return named.contains(claim.name()) || named.contains(claim.pipeline());
    }
}
