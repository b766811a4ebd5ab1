package io.outboxcdc.monitor.internal.discovery;

import io.outboxcdc.admin.internal.read.Admission;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.ExpectedSlot.ConnectorRef;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.health.internal.binding.ConnectorSearch;
import io.outboxcdc.health.internal.binding.PriorKnowledge;
import io.outboxcdc.health.internal.read.DatabaseTarget;
import io.outboxcdc.monitor.config.Configuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Completes a configuration that names no slot with the slots of the database's outbox connectors. It takes the list of connectors
 * from the monitor's samples, so it adds no request while nothing changes. One thread searches, and any thread may read the outcome.
 */
public final class SlotDiscovery implements Admission {

    private static final Logger LOG = LoggerFactory.getLogger(SlotDiscovery.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Configuration given;
    /** The default slot's connector, if the configuration file names it. */
    private final Optional<String> configured;

    private final Set<String> named;
    private final DiscoveredSlots slots;
    private final ConnectorSearch search;
    private final SearchPace pace = new SearchPace();
    private final AtomicReference<Optional<Map<String, ConnectorFacts>>> sampled =
            new AtomicReference<>(Optional.empty());
    private volatile Discovered discovered;

    private SlotDiscovery(Configuration given, boolean namesConnector, Optional<String> variable) {
        DatabaseTarget database = given.databases().get(0);
        ConnectTarget cluster = given.clusters().get(0);
        ExpectedSlot assumed = database.slots().get(0);
        this.configured = assumed.connector().map(ConnectorRef::name).filter(any -> namesConnector);
        this.given = given;
        this.named = Stream.of(configured, variable).flatMap(Optional::stream).collect(Collectors.toSet());
        this.slots = new DiscoveredSlots(assumed, namesConnector, cluster.name());
        this.search = new ConnectorSearch(database.address(), cluster, TIMEOUT);
        this.discovered =
                Discovered.remembered(Bindings.none(database.address().url().toString()));
    }

    /**
     * Empty unless the configuration has one database and one cluster.
     *
     * @param namesConnector whether the user named the default slot's connector
     */
    public static Optional<SlotDiscovery> of(
            Configuration given, boolean namesConnector, Map<String, String> environment) {
        boolean applies = given.clusters().size() == 1
                && given.databases().size() == 1
                && !given.databases().get(0).slots().isEmpty();
        Optional<String> variable = Optional.ofNullable(environment.get("OUTBOX_CONNECTOR"))
                .map(String::strip)
                .filter(name -> !name.isEmpty());
        return applies ? Optional.of(new SlotDiscovery(given, namesConnector, variable)) : Optional.empty();
    }

    public void restore(Bindings saved) {
        if (saved.database().equals(bindings().database())) {
            discovered = Discovered.remembered(saved);
        }
    }

    /** For a state file without bindings. The default connector stays watched until a search decides, if it was watched before. */
    public void restoreDefault(Set<String> watchedSlots, Set<String> watchedConnectors) {
        ExpectedSlot slot = slots.assumed();
        slot.connector()
                .filter(connector ->
                        watchedSlots.contains(slot.key()) && watchedConnectors.contains(connector.toString()))
                .map(connector -> new Binding(connector.name(), slot.slot(), slot.publication(), "", "", false, 0))
                .ifPresent(binding -> restore(new Bindings(bindings().database(), List.of(binding), Set.of(), false)));
    }

    /** Searches before the first sample. If Connect or the database is unavailable, the saved bindings apply. */
    public void searchNow() {
        search.deployed().value().ifPresent(this::search);
    }

    /** Searches the connectors of the latest sample, if that can show anything new. */
    public void searchAgain() {
        sampled.getAndSet(Optional.empty()).ifPresent(this::search);
    }

    public Bindings bindings() {
        return discovered.bindings();
    }

    public List<String> notices() {
        return discovered.notices();
    }

    public Configuration configuration() {
        List<ExpectedSlot> found = slots.of(discovered);
        return given.watching(
                given.databases().get(0).watching(found),
                given.clusters().get(0).watching(found).admitting(this));
    }

    /** Whether a monitor with this configuration lacks a slot or a connector, or has one too many. */
    public boolean outdates(Configuration running) {
        return DiscoveredSlots.differ(running.databases().get(0).slots(), slots.of(discovered));
    }

    @Override
    public boolean admits(String connector) {
        return configured.equals(Optional.of(connector))
                || bindings()
                        .of(connector)
                        .filter(binding -> !binding.deleted())
                        .isPresent();
    }

    /** Hides what a slot expects by name until a search has accepted it: a connector, or a provisional connector's first offset. */
    @Override
    public Map<String, ConnectorFacts> filter(Map<String, ConnectorFacts> deployed, Set<String> expected) {
        sampled.set(Optional.of(deployed));
        Map<String, ConnectorFacts> admitted = new HashMap<>(deployed);
        admitted.keySet().removeIf(name -> expected.contains(name) && !admits(name));
        for (String name : discovered.unproven()) {
            admitted.computeIfPresent(name, (key, connector) -> withoutOffset(connector));
        }
        return admitted;
    }

    private static ConnectorFacts withoutOffset(ConnectorFacts connector) {
        return new ConnectorFacts(
                connector.name(),
                connector.version(),
                connector.state(),
                connector.tasks(),
                connector.config(),
                connector.offset().map(any -> Optional.empty()));
    }

    private void search(Map<String, ConnectorFacts> deployed) {
        Bindings before = bindings();
        List<ConnectorFacts> candidates = ConnectorSearch.withRivals(deployed, this::isProposed);
        if (candidates.isEmpty() && before.watched().isEmpty()) {
            discovered = Discovered.remembered(new Bindings(
                    before.database(), List.of(), before.doubted(), deployed.containsKey(ConnectorSearch.DEFAULT)));
            pace.searched(candidates, true);
            return;
        }
        if (!pace.isDue(candidates)) {
            return;
        }
        try (Connection connection = search.connect()) {
            ConnectorSearch.Result result = search.again(
                    connection, candidates, new PriorKnowledge(named, before.bound(deployed), before.doubted()));
            BindingUpdate update = new BindingUpdate(
                    before,
                    named,
                    deployed,
                    result.server(),
                    result.claims().stream()
                            .filter(claim -> isProposed(claim.connector()))
                            .toList());
            discovered = update.apply(connection);
            pace.searched(candidates, update.isConclusive(bindings()));
        } catch (SQLException e) {
            // An unreadable database has its own alert.
            LOG.debug("Cannot compare the connectors with the database.", e);
        }
    }

    /** A connector with the stock router and other names may be anybody's, so it is watched only by name. */
    private boolean isProposed(ConnectorFacts connector) {
        if (named.contains(connector.name())
                || named.contains(Shard.of(connector.name()).base())) {
            return true;
        }
        return ConnectorSearch.hasDefaultName(connector)
                ? configured.orElse(ConnectorSearch.DEFAULT).equals(ConnectorSearch.DEFAULT)
                : connector.pipeline().routers().stream().anyMatch(router -> !router.stock());
    }
}
