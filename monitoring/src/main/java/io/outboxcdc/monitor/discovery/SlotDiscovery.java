package io.outboxcdc.monitor.discovery;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.NamedInFile;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.Admission;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.internal.task.ConnectorOffset;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the connectors of each database that lists no slot, in the monitor's one Connect cluster. The threads are those of
 * {@link DatabaseDiscovery}.
 */
public final class SlotDiscovery implements Admission {

    private final Configuration given;
    private final ConnectTarget cluster;

    /** By the database's label, in the order of the configuration. */
    private final Map<String, DatabaseDiscovery> searches = new LinkedHashMap<>();

    private SlotDiscovery(Configuration given, NamedInFile named, Map<String, String> environment) {
        this.given = given;
        this.cluster = given.clusters().get(0);
        // The variable does not say which of several databases its connector reads.
        Optional<String> variable = Optional.ofNullable(environment.get("OUTBOX_CONNECTOR"))
                .map(String::strip)
                .filter(name -> !name.isEmpty() && given.databases().size() == 1);
        for (DatabaseTarget database : given.databases()) {
            if (!named.slots().contains(database.name()) && !database.slots().isEmpty()) {
                boolean namesConnector = named.connectors().contains(database.name());
                searches.put(database.name(), new DatabaseDiscovery(database, cluster, namesConnector, variable));
            }
        }
    }

    /** Empty unless the configuration has one cluster, and a database that lists no slot. */
    public static Optional<SlotDiscovery> of(Configuration given, NamedInFile named, Map<String, String> environment) {
        return given.clusters().size() == 1
                ? Optional.of(new SlotDiscovery(given, named, environment)).filter(found -> !found.searches.isEmpty())
                : Optional.empty();
    }

    /** Applies to the databases that have the address of these bindings. */
    public void restore(Bindings saved) {
        searches.values().forEach(search -> search.restore(saved));
    }

    /** For a state file without bindings. */
    public void restoreDefault(Set<String> watchedSlots, Set<String> watchedConnectors) {
        searches.values().forEach(search -> search.restoreDefault(watchedSlots, watchedConnectors));
    }

    /** Searches before the first sample. */
    public void searchNow() {
        searches.values().forEach(DatabaseDiscovery::searchNow);
    }

    /** Searches the connectors of the latest sample, if that can show anything new. */
    public void searchAgain() {
        searches.values().forEach(DatabaseDiscovery::searchAgain);
    }

    /** One for each database that is searched. */
    public List<Bindings> bindings() {
        return searches.values().stream().map(DatabaseDiscovery::bindings).toList();
    }

    /** Whether the user has named the slot's connector. */
    public boolean isNamed(ExpectedSlot slot) {
        DatabaseDiscovery search = searches.get(slot.database());
        return search == null || search.isNamed(slot);
    }

    public List<String> notices() {
        return searches.values().stream()
                .flatMap(search -> search.notices().stream()
                        .filter(notice ->
                                given.databases().size() == 1 || notice.named() || !admits(notice.connector()))
                        .map(notice -> given.databases().size() == 1
                                ? notice.text()
                                : notice.textFor(search.name(), cluster.name())))
                .toList();
    }

    public Configuration configuration() {
        List<DatabaseTarget> databases = given.databases().stream()
                .map(database -> Optional.ofNullable(searches.get(database.name()))
                        .map(DatabaseDiscovery::watched)
                        .orElse(database))
                .toList();
        return given.watching(databases, cluster.watching(slots(databases)).admitting(this));
    }

    /** Whether a monitor with this configuration lacks a slot or a connector, or has one too many. */
    public boolean outdates(Configuration running) {
        return !DiscoveredSlots.essentials(slots(running.databases()))
                .equals(DiscoveredSlots.essentials(slots(configuration().databases())));
    }

    @Override
    public boolean admits(String connector) {
        return searches.values().stream().anyMatch(search -> search.admits(connector)) || isListed(connector);
    }

    /** Keeps a sample's connectors for the next search, and returns those that the sample may use. */
    @Override
    public Map<String, ConnectorFacts> filter(Map<String, ConnectorFacts> deployed, Set<String> expected) {
        Map<String, ConnectorFacts> usable = new HashMap<>(deployed);
        // A connector with the name that a slot expects may be another team's, until a search has accepted it.
        usable.keySet().removeIf(name -> expected.contains(name) && !admits(name));
        for (DatabaseDiscovery search : searches.values()) {
            search.offer(deployed);
            // If the first offset of these is another server's, it would look like a fault of our slot. So they appear
            // to have none until a search has checked it.
            for (String name : search.unchecked()) {
                usable.computeIfPresent(name, (key, connector) -> withNoStoredOffset(connector));
            }
        }
        return usable;
    }

    /** Whether a database that lists its slots names this connector. */
    private boolean isListed(String connector) {
        return slots(given.databases()).stream()
                .filter(slot -> !searches.containsKey(slot.database()))
                .flatMap(slot -> slot.connector().stream())
                .anyMatch(listed -> listed.name().equals(connector));
    }

    private static List<ExpectedSlot> slots(List<DatabaseTarget> databases) {
        return databases.stream().flatMap(database -> database.slots().stream()).toList();
    }

    private static ConnectorFacts withNoStoredOffset(ConnectorFacts facts) {
        Reading<Optional<ConnectorOffset>> none = facts.offset().map(any -> Optional.empty());
        return facts.withOffset(none);
    }
}
