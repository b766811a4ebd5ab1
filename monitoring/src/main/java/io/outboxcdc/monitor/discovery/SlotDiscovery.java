package io.outboxcdc.monitor.discovery;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
import io.outboxcdc.pipeline.binding.ConnectorSearch.Purpose;
import io.outboxcdc.pipeline.binding.PriorKnowledge;
import io.outboxcdc.pipeline.connect.offset.StoredOffset;
import io.outboxcdc.pipeline.connect.reader.Admission;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import io.outboxcdc.pipeline.model.Shard;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds the connectors and slots to watch if the monitor's configuration lists no slot, and so has only the default slot.
 * A search compares the {@linkplain #isEligible eligible} connectors with the database. Each one that it accepts gets a
 * binding to its slot, and is watched for as long as later searches keep that binding. After startup, the list of
 * connectors comes from the monitor's samples, so discovery adds no request while nothing changes.
 *
 * <p>The starting thread restores the bindings and calls {@link #searchNow}. After that, only the discovery thread
 * searches. A sample's thread calls {@link #filter}, and any thread may read the outcome.
 */
public final class SlotDiscovery implements Admission {

    private static final Logger LOG = LoggerFactory.getLogger(SlotDiscovery.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Configuration given;

    /** The default slot's connector, if the configuration file names it. */
    private final Optional<String> connectorInFile;

    /** The connectors that the user named, in that file or in {@code OUTBOX_CONNECTOR}. */
    private final Set<String> named = new HashSet<>();

    private final DiscoveredSlots slots;
    private final ConnectorSearch connectorSearch;
    private final SearchPace pace = new SearchPace();

    /** The connectors of the latest sample, until a search takes them. */
    private final AtomicReference<@Nullable Map<String, ConnectorFacts>> sampled = new AtomicReference<>();

    private volatile Discovered discovered;

    private SlotDiscovery(Configuration given, boolean namesConnector, Map<String, String> environment) {
        DatabaseTarget database = given.databases().get(0);
        ConnectTarget cluster = given.clusters().get(0);
        ExpectedSlot defaultSlot = database.slots().get(0);
        this.given = given;
        this.connectorInFile = defaultSlot.connector().map(ConnectorRef::name).filter(any -> namesConnector);
        connectorInFile.ifPresent(named::add);
        Optional.ofNullable(environment.get("OUTBOX_CONNECTOR"))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .ifPresent(named::add);
        this.slots = new DiscoveredSlots(defaultSlot, namesConnector, cluster.name());
        this.connectorSearch = new ConnectorSearch(Purpose.MONITOR, database.address(), cluster, TIMEOUT);
        this.discovered =
                Discovered.remembered(Bindings.initial(database.address().url().toString(), List.of()));
    }

    /**
     * Empty unless the configuration has one database and one cluster.
     *
     * @param namesConnector whether the configuration file names the default slot's connector
     */
    public static Optional<SlotDiscovery> of(
            Configuration given, boolean namesConnector, Map<String, String> environment) {
        boolean applies = given.clusters().size() == 1
                && given.databases().size() == 1
                && !given.databases().get(0).slots().isEmpty();
        return applies ? Optional.of(new SlotDiscovery(given, namesConnector, environment)) : Optional.empty();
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
                .map(connector -> Binding.unconfirmed(connector.name(), slot.slot(), slot.publication()))
                .ifPresent(binding -> restore(Bindings.initial(bindings().database(), List.of(binding))));
    }

    /** Searches before the first sample. If Connect or the database is unavailable, the saved bindings apply. */
    public void searchNow() {
        connectorSearch.deployed().value().ifPresent(this::updateBindings);
    }

    /** Searches the connectors of the latest sample, if that can show anything new. */
    public void searchAgain() {
        Optional.ofNullable(sampled.getAndSet(null)).ifPresent(this::updateBindings);
    }

    /** Whether the user has named the slot's connector. */
    public boolean isNamed(ExpectedSlot slot) {
        return slot.connector().map(ConnectorRef::name).filter(this::isNamed).isPresent();
    }

    private boolean isNamed(String connector) {
        return named.contains(connector) || named.contains(Shard.of(connector).base());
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
        List<ExpectedSlot> watched = running.databases().get(0).slots();
        return !DiscoveredSlots.essentials(watched).equals(DiscoveredSlots.essentials(slots.of(discovered)));
    }

    @Override
    public boolean admits(String connector) {
        return connectorInFile.equals(Optional.of(connector))
                || bindings().of(connector).stream().anyMatch(binding -> !binding.deleted());
    }

    /** Keeps a sample's connectors for the next search, and returns those that the sample may use. */
    @Override
    public Map<String, ConnectorFacts> filter(Map<String, ConnectorFacts> deployed, Set<String> expected) {
        sampled.set(deployed);
        Map<String, ConnectorFacts> usable = new HashMap<>(deployed);
        // A connector with the name that a slot expects may be another team's, until a search has accepted it.
        usable.keySet().removeIf(name -> expected.contains(name) && !admits(name));
        // These were accepted before they had an offset. If their first one is another server's, it would look like a
        // fault of our slot, so they appear to have none until a search has checked it.
        for (String name : discovered.unchecked()) {
            usable.computeIfPresent(name, (key, connector) -> withNoStoredOffset(connector));
        }
        return usable;
    }

    private static ConnectorFacts withNoStoredOffset(ConnectorFacts facts) {
        Reading<Optional<StoredOffset>> none = facts.offset().map(any -> Optional.empty());
        return new ConnectorFacts(facts.name(), facts.version(), facts.state(), facts.tasks(), facts.config(), none);
    }

    private void updateBindings(Map<String, ConnectorFacts> deployed) {
        Bindings before = bindings();
        List<ConnectorFacts> candidates = ConnectorSearch.withRivals(deployed, this::isEligible);
        if (candidates.isEmpty() && before.watched().isEmpty()) {
            // There is nothing to compare with the database.
            boolean defaultNameTaken = deployed.containsKey(ConnectorSearch.DEFAULT);
            discovered = Discovered.remembered(
                    new Bindings(before.database(), List.of(), before.doubted(), defaultNameTaken));
            pace.searched(candidates, /* conclusive= */ true);
            return;
        }
        if (!pace.isDue(candidates)) {
            return;
        }
        try (Connection connection = connectorSearch.openDatabase()) {
            PriorKnowledge prior = new PriorKnowledge(named, before.bound(deployed), before.doubted());
            ConnectorSearch.Result result = connectorSearch.run(connection, deployed, this::isEligible, prior);
            BindingUpdate update = new BindingUpdate(before, named, deployed, result.server(), result.claims());
            discovered = update.apply(connection);
            pace.searched(candidates, update.isConclusive(bindings()));
        } catch (SQLException e) {
            // An unreadable database has its own alert.
            LOG.debug("Cannot compare the connectors with the database.", e);
        }
    }

    /** Whether the monitor would watch the connector if it read this database. */
    private boolean isEligible(ConnectorFacts connector) {
        if (isNamed(connector.name())) {
            return true;
        }
        if (ConnectorSearch.hasDefaultNameOrSlot(connector)) {
            // Another connector in the configuration file replaces the default one.
            return connectorInFile.isEmpty() || connectorInFile.get().equals(ConnectorSearch.DEFAULT);
        }
        // Debezium's stock router is not enough, because any team may use it.
        return connector.pipeline().routers().stream().anyMatch(router -> !router.stock());
    }
}
