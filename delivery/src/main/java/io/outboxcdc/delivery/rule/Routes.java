package io.outboxcdc.delivery.rule;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.model.TransformChain;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Derives each aggregate type's {@link Route} from the connector's configuration and the visible topics: where its events should
 * be, and why a search might not find them. It caches the routes and the answers about ACLs, and is not thread-safe.
 */
public final class Routes {

    /** Bounds the requests for a table with arbitrary aggregate types. */
    private static final int MAX_TOPICS_ASKED = 1000;

    private static final String TOPIC_NAME = "[\\w.*-]{1,249}";
    private static final String OPAQUE_TRANSFORM =
            "transform %1$s may drop or reroute events (set transforms.%1$s.outbox.neutral to true if it never does, or else to false)";

    private final OutboxTables tables;
    private final TransformChain chain;
    private final EventTopics searched;
    private final Set<String> existing;
    private final Predicate<String> hidden;
    private final Map<TableName, Map<String, Route>> known = new HashMap<>();
    private final Map<String, Boolean> asked = new HashMap<>();

    /** {@code hidden} tells whether ACLs hide a topic that is not among the {@code existing} ones. */
    public Routes(OutboxTables tables, EventTopics searched, Set<String> existing, Predicate<String> hidden) {
        this.tables = tables;
        this.chain = tables.pipeline().chain();
        this.searched = searched;
        this.existing = existing;
        this.hidden = hidden;
    }

    public Route of(MappedTable table, String type) {
        return known.computeIfAbsent(table.id(), first -> new HashMap<>())
                .computeIfAbsent(type, first -> route(table, type));
    }

    /** Why dead letters may be absent from the searched topics. Any absent row could then be one. */
    public Optional<String> letterDoubt() {
        return chain.deadLetterDoubt(existing).or(() -> whyUnsearched(searched.deadLetters()));
    }

    /**
     * Fills the temporary table {@code route} for the aggregate types of each table's query, and returns their routes. Its
     * {@code target} is the table's index, and {@code topics} lists the existing topics of its {@code aggregate_type}, or is NULL
     * if any topic counts. A type that cannot be published has no row.
     */
    public List<Route> load(Connection connection, List<MappedTable> outboxes, Function<MappedTable, String> types)
            throws SQLException {
        Sql.execute(
                connection,
                "DROP TABLE IF EXISTS pg_temp.route; CREATE TEMPORARY TABLE route (target int, aggregate_type text, topics text[])");
        List<Route> routes = new ArrayList<>();
        for (MappedTable table : outboxes) {
            for (String type : Sql.texts(connection, types.apply(table))) {
                Route route = of(table, type);
                routes.add(route);
                if (!route.topics().isEmpty()) {
                    Sql.execute(
                            connection,
                            "INSERT INTO route VALUES (?, ?, CASE WHEN ? THEN ?::text[] END)",
                            outboxes.indexOf(table),
                            type,
                            route.exact(),
                            existing.stream().filter(route::expects).toArray(String[]::new));
                }
            }
        }
        Sql.execute(connection, "ANALYZE route");
        return routes;
    }

    /** {@link Route#accepts} as an SQL condition on a row of the table that {@link #load} fills. */
    public static String accepts(String topic) {
        return "(route.topics IS NULL OR " + topic + " = ANY (route.topics))";
    }

    private Route route(MappedTable table, String type) {
        Router router = table.router();
        if (Stream.of("route.topic.regex", "route.topic.replacement").anyMatch(router.options()::isReference)) {
            // A config provider supplies the topic's name, so it can be any.
            return new Route(type, Set.of("*"), /* exact= */ false, Map.of());
        }
        Optional<Destination> found = chain.events(router, type)
                .filter(each -> !type.isBlank() && each.topics().stream().allMatch(name -> name.matches(TOPIC_NAME)));
        if (found.isEmpty()) {
            // The type has no valid topic. An earlier configuration may have accepted it, so a record anywhere counts.
            return new Route(type, Set.of(), /* exact= */ false, Map.of());
        }
        Destination destination = found.get();
        // The transforms before the router can drop or reroute a row too. An opaque transform cannot be evaluated.
        Destination beforeRouter = chain.changes(router, table.id());
        Optional<String> filter = destination.filter().or(beforeRouter::filter);
        Optional<String> opaque = destination.opaque().or(beforeRouter::opaque);
        Map<Fact, String> facts = new EnumMap<>(Fact.class);
        destination.droppedBy().ifPresent(alias -> facts.put(Fact.FILTERED, alias));
        filter.map("transform %s may drop events"::formatted)
                .or(() -> destination.idRemover().map("transform %s removes the id header"::formatted))
                .ifPresent(firstReason -> facts.put(Fact.MAY_BE_DROPPED, firstReason));
        opaque.ifPresent(alias -> facts.put(Fact.UNKNOWN_TRANSFORM, OPAQUE_TRANSFORM.formatted(alias)));
        whyUnsearched(destination.topics()).ifPresent(reason -> facts.put(Fact.NOT_SEARCHED, reason));
        boolean exact = opaque.isEmpty() && !searchContradicts(destination);
        return new Route(type, destination.topics(), exact, facts);
    }

    /** Whether {@code --topics}, or its default, suggests that the events go elsewhere. A record in any searched topic then counts. */
    private boolean searchContradicts(Destination destination) {
        if (searched.origin() != EventTopics.Origin.GIVEN) {
            return false; // The searched topics come from the same configuration as the destination.
        }
        if (tables.connector().isPresent()) {
            return destination.topics().stream().noneMatch(searched::contains);
        }
        // Without the configuration, the destination is a guess. The default search and an existing topic confirm it.
        boolean searchesDefault = searched.events().pattern().equals(EventTopics.SHIPPED_EVENTS);
        boolean exists = existing.stream().anyMatch(topic -> Destination.matches(destination.topics(), topic));
        return !searchesDefault || !exists;
    }

    /** The first reason why the search misses one of these topics. */
    private Optional<String> whyUnsearched(Set<String> topics) {
        for (String topic : topics) {
            boolean isSearched = searched.contains(topic);
            if (isSearched && isHidden(topic)) {
                return Optional.of("ACLs hide topic " + topic);
            }
            // Without the connector's configuration, the topic is only a guess, and --topics overrules it.
            if (!isSearched && existing.contains(topic) && tables.connector().isPresent()) {
                return Optional.of("--topics excludes " + topic);
            }
        }
        return Optional.empty();
    }

    private boolean isHidden(String topic) {
        boolean mayAsk = asked.size() < MAX_TOPICS_ASKED || asked.containsKey(topic);
        boolean mayBeHidden = !existing.contains(topic) && !topic.contains("*");
        return mayBeHidden && mayAsk && asked.computeIfAbsent(topic, hidden::test);
    }
}
