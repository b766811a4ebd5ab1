package io.outboxcdc.health.internal.verdict;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the pipelines that a command could mean when no connector is named. */
public final class PipelineChoice {
    public static final String DEFAULT = "outbox";

    /** A publication outlives a lost slot, and has the same name. */
    private static final String NAMES =
            "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() UNION SELECT pubname FROM pg_publication";

    private PipelineChoice() {}

    /**
     * The connector names, without shard suffixes. It is only {@link #DEFAULT} if a connector has that name or nothing is
     * found, and only the reader of the default slot if that exists.
     * A source that cannot be read is left out, because the command reports that itself.
     */
    public static List<String> candidates(Optional<ConnectClient> connect, Optional<DatabaseAddress> database) {
        Optional<Set<String>> slots = database.flatMap(PipelineChoice::slots);
        if (slots.filter(names -> names.contains(DEFAULT)).isPresent()) {
            return List.of(connect.flatMap(client ->
                            readerOfDefaultSlot(client, database.orElseThrow().database()))
                    .orElse(DEFAULT));
        }
        List<String> found = connect.flatMap(client -> deployed(client, slots))
                .orElseGet(() -> slots.stream()
                        .flatMap(Set::stream)
                        .filter(slot -> slot.endsWith("_outbox"))
                        .map(slot -> slot.replaceFirst("_outbox$", "").replace('_', '-'))
                        .sorted()
                        .toList());
        return found.isEmpty() || found.contains(DEFAULT) ? List.of(DEFAULT) : found;
    }

    /** The connector that reads the default slot of a database. Empty if one has the default name, or the answer is ambiguous. */
    public static Optional<String> readerOfDefaultSlot(Map<String, Pipeline> deployed, String database) {
        if (deployed.keySet().stream().anyMatch(name -> Shard.of(name).base().equals(DEFAULT))) {
            return Optional.empty();
        }
        List<String> readers = deployed.entrySet().stream()
                .filter(connector -> readsDefaultSlot(connector.getValue(), database))
                .map(connector -> Shard.of(connector.getKey()).base())
                .distinct()
                .toList();
        return readers.size() == 1 ? Optional.of(readers.get(0)) : Optional.empty();
    }

    private static Optional<String> readerOfDefaultSlot(ConnectClient connect, String database) {
        Map<String, Pipeline> deployed = new HashMap<>();
        try {
            connect.connectors()
                    .properties()
                    .forEach(connector -> deployed.put(
                            connector.getKey(),
                            Pipeline.of(
                                    ConnectClient.settings(connector.getValue().at("/info/config")))));
        } catch (ConnectRestException e) {
            return Optional.empty();
        }
        return readerOfDefaultSlot(deployed, database);
    }

    /**
     * The database's connectors with {@code OutboxRouter}, without shard suffixes. Empty if the default pipeline is installed. A connector
     * that may read another server is left out.
     */
    public static List<String> withRouter(Map<String, Pipeline> deployed, DatabaseAddress database) {
        Map<String, Pipeline> candidates = new HashMap<>();
        deployed.forEach((name, pipeline) -> {
            if (readsDatabase(pipeline, database.database())
                    && pipeline.routers().stream().anyMatch(router -> !router.stock())) {
                candidates.put(Shard.of(name).base(), pipeline);
            }
        });
        if (candidates.isEmpty()) {
            return List.of();
        }
        return slots(database)
                .filter(names -> !names.contains(DEFAULT))
                .map(names -> readersOf(candidates, names))
                .orElse(List.of());
    }

    /** The candidates that unambiguously read the database which has these slots and publications. */
    static List<String> readersOf(Map<String, Pipeline> candidates, Set<String> names) {
        // Debezium's default publication has the same name everywhere, so it cannot tell servers apart.
        boolean oneServer =
                candidates.values().stream().map(Pipeline::server).distinct().count() == 1;
        List<String> slots =
                candidates.values().stream().map(PipelineChoice::baseSlot).toList();
        Set<String> readers = new TreeSet<>();
        candidates.forEach((name, pipeline) -> {
            String slot = baseSlot(pipeline);
            boolean present = oneServer ? reads(pipeline, names) : names.contains(slot);
            if (present && Collections.frequency(slots, slot) == 1) {
                readers.add(name);
            }
        });
        return List.copyOf(readers);
    }

    private static String baseSlot(Pipeline pipeline) {
        return pipeline.slot().map(slot -> Shard.of(slot).base()).orElse("");
    }

    /** Ignores the host, which the worker may know by another name. */
    public static boolean readsDatabase(Pipeline pipeline, String database) {
        return pipeline.settings()
                .resolved("database.dbname", "")
                .orElse(database)
                .equals(database);
    }

    private static boolean readsDefaultSlot(Pipeline pipeline, String database) {
        return baseSlot(pipeline).equals(DEFAULT) && readsDatabase(pipeline, database);
    }

    /** The outbox connectors, except those of other databases. */
    private static Optional<List<String>> deployed(ConnectClient connect, Optional<Set<String>> slots) {
        Set<String> names = new TreeSet<>();
        try {
            connect.connectors().properties().forEach(connector -> {
                String name = Shard.of(connector.getKey()).base();
                Pipeline pipeline =
                        Pipeline.of(ConnectClient.settings(connector.getValue().at("/info/config")));
                if (name.equals(DEFAULT)
                        || (!pipeline.routers().isEmpty()
                                && slots.map(known -> reads(pipeline, known)).orElse(true))) {
                    names.add(name);
                }
            });
            return Optional.of(List.copyOf(names));
        } catch (ConnectRestException e) {
            return Optional.empty();
        }
    }

    private static boolean reads(Pipeline pipeline, Set<String> slots) {
        return Stream.concat(pipeline.slot().stream(), pipeline.publication().stream())
                .anyMatch(name -> slots.contains(Shard.of(name).base()));
    }

    private static Optional<Set<String>> slots(DatabaseAddress database) {
        try (Connection connection = database.connect(Map.of("loginTimeout", "3", "socketTimeout", "3"))) {
            return Optional.of(Sql.texts(connection, NAMES).stream()
                    .map(name -> Shard.of(name).base())
                    .collect(Collectors.toSet()));
        } catch (SQLException e) {
            return Optional.empty();
        }
    }
}
