package io.outboxcdc.monitor.discovery;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.pipeline.binding.BindingRule;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds the connectors and slots of a database whose configuration lists no slot, and so has only the default slot.
 * A search compares the {@linkplain #isEligible eligible} connectors with the database. Each one that it accepts gets a
 * binding to its slot, and is watched for as long as later searches keep that binding. After startup, the list of
 * connectors comes from the monitor's samples, so discovery adds no request while nothing changes.
 *
 * <p>The starting thread restores the bindings and calls {@link #searchNow}. After that, only the discovery thread
 * searches. A sample's thread calls {@link #offer}, and any thread may read the outcome.
 */
final class DatabaseDiscovery {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseDiscovery.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final DatabaseTarget database;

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

    /** {@code variable} is the value of {@code OUTBOX_CONNECTOR}, if that applies to this database. */
    DatabaseDiscovery(
            DatabaseTarget database, ConnectTarget cluster, boolean namesConnector, Optional<String> variable) {
        ExpectedSlot defaultSlot = database.slots().get(0);
        this.database = database;
        this.connectorInFile = defaultSlot.connector().map(ConnectorRef::name).filter(any -> namesConnector);
        connectorInFile.ifPresent(named::add);
        variable.ifPresent(named::add);
        this.slots = new DiscoveredSlots(defaultSlot, namesConnector, cluster.name());
        this.connectorSearch = new ConnectorSearch(database.address(), cluster, TIMEOUT);
        this.discovered =
                Discovered.remembered(Bindings.initial(database.address().url().toString(), List.of()));
    }

    void restore(Bindings saved) {
        if (saved.database().equals(bindings().database())) {
            discovered = Discovered.remembered(saved);
        }
    }

    /** For a state file without bindings. The default connector stays watched until a search decides, if it was watched before. */
    void restoreDefault(Set<String> watchedSlots, Set<String> watchedConnectors) {
        ExpectedSlot slot = slots.assumed();
        slot.connector()
                .filter(connector ->
                        watchedSlots.contains(slot.key()) && watchedConnectors.contains(connector.toString()))
                .map(connector -> Binding.unconfirmed(connector.name(), slot.slot(), slot.publication()))
                .ifPresent(binding -> restore(Bindings.initial(bindings().database(), List.of(binding))));
    }

    /** Searches before the first sample. If Connect or the database is unavailable, the saved bindings apply. */
    void searchNow() {
        connectorSearch.deployed().value().ifPresent(this::updateBindings);
    }

    /** Searches the connectors of the latest sample, if that can show anything new. */
    void searchAgain() {
        Optional.ofNullable(sampled.getAndSet(null)).ifPresent(this::updateBindings);
    }

    /** Whether the user has named the slot's connector. */
    boolean isNamed(ExpectedSlot slot) {
        return slot.connector().map(ConnectorRef::name).filter(this::isNamed).isPresent();
    }

    private boolean isNamed(String connector) {
        return named.contains(connector) || named.contains(Shard.of(connector).base());
    }

    Bindings bindings() {
        return discovered.bindings();
    }

    List<Notice> notices() {
        return discovered.notices();
    }

    String name() {
        return database.name();
    }

    /** The database with the slots that were found. */
    DatabaseTarget watched() {
        return database.watching(slots.of(discovered));
    }

    /** The connectors that were accepted before they had an offset. */
    Set<String> unchecked() {
        return discovered.unchecked();
    }

    boolean admits(String connector) {
        return connectorInFile.equals(Optional.of(connector))
                || bindings().of(connector).stream().anyMatch(binding -> !binding.deleted());
    }

    /** Keeps a sample's connectors for the next search. */
    void offer(Map<String, ConnectorFacts> deployed) {
        sampled.set(deployed);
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
            BindingRule rule = new BindingRule(named, before.bound(deployed), before.doubted());
            ConnectorSearch.Result result = connectorSearch.run(connection, deployed, this::isEligible, rule);
            BindingUpdate update =
                    new BindingUpdate(before, named, deployed, connectorSearch, result.server(), result.claims());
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
