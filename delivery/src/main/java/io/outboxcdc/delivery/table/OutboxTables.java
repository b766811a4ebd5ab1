package io.outboxcdc.delivery.table;

import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.UPKEEP;

/**
 * Finds the tables that a command works on.
 *
 * @param connector the connector's configuration; without it, the shipped one applies
 * @param named the values of {@code --table}; empty for all tables of the pipeline
 */
public record OutboxTables(Optional<Pipeline> connector, List<String> named) {

    private static final Pipeline SHIPPED = Pipeline.of(Map.of(
            "slot.name",
            "outbox",
            "plugin.name",
            "pgoutput",
            "publication.name",
            "outbox",
            "transforms",
            "outbox",
            "transforms.outbox.type",
            "OutboxRouter",
            "transforms.outbox.table.field.event.headers",
            "headers"));

    private static final String RESOLVE = "SELECT c.oid, nspname, relname, c.oid::regclass::text"
            + " FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = to_regclass(?)";

    public static OutboxTables of(Optional<Pipeline> connector) {
        return new OutboxTables(connector, List.of());
    }

    /** Whether our scripts have installed retention for the table. */
    public static boolean hasMaintenance(Connection connection, TableName table) throws SQLException {
        return OutboxStore.probe(connection, table, UPKEEP).exists();
    }

    public Pipeline pipeline() {
        return connector.orElse(SHIPPED);
    }

    public String slot() {
        return pipeline()
                .slot()
                .orElseThrow(() ->
                        new OperationException("The connector's slot.name comes from a config provider. Pass --slot."));
    }

    /** The names of the pipeline's tables; may be empty. */
    public List<TableName> routed(Connection connection) throws SQLException {
        return connector.isEmpty()
                ? List.of(TableName.OUTBOX)
                : new CatalogReader(connection)
                        .outboxTables(connector.get()).stream()
                                .map(CatalogTable::id)
                                .toList();
    }

    /** The named tables, or else all of the pipeline; never empty. */
    public List<MappedTable> selected(Connection connection) throws SQLException {
        Set<MappedTable> tables = new LinkedHashSet<>();
        for (String name : named.isEmpty()
                ? routed(connection).stream().map(TableName::sql).toList()
                : named) {
            tables.add(read(connection, name));
        }
        if (tables.isEmpty()) {
            throw new OperationException(
                    "The connector routes no table of this database. Check --jdbc-url, --connector and the connector's table.include.list.");
        }
        return List.copyOf(tables);
    }

    /** Like {@link #selected}, but empty for a pipeline whose events are all logical messages. */
    public List<MappedTable> selectedIfAny(Connection connection) throws SQLException {
        return named.isEmpty()
                        && pipeline().routesMessages()
                        && routed(connection).isEmpty()
                ? List.of()
                : selected(connection);
    }

    /** The selected tables, followed by the other tables of the pipeline if their ids can be the same. */
    public List<MappedTable> sharingIds(Connection connection) throws SQLException {
        Set<MappedTable> tables = new LinkedHashSet<>(selectedIfAny(connection));
        if (connector.isPresent() && !named.isEmpty() && !tables.stream().allMatch(MappedTable::hasUuids)) {
            for (TableName table : routed(connection)) {
                tables.add(read(connection, table.sql()));
            }
        }
        return List.copyOf(tables);
    }

    /**
     * Narrows topics derived from the configuration to those that the rows are routed to, where the pattern could match topics of
     * other pipelines with the same ids.
     *
     * @param oneEvent whether to also keep the topics in which an event without a row could be
     * @param types a query for the aggregate types of a table's relevant rows
     */
    public EventTopics narrow(
            Connection connection, EventTopics topics, boolean oneEvent, Function<MappedTable, String> types)
            throws SQLException {
        if (topics.origin() == EventTopics.Origin.GIVEN) {
            return topics;
        }
        List<MappedTable> tables = sharingIds(connection);
        if (topics.origin() == EventTopics.Origin.ROUTER && tables.stream().allMatch(MappedTable::hasUuids)) {
            return topics;
        }
        Set<String> names = new TreeSet<>();
        for (MappedTable table : tables) {
            for (String type : Sql.texts(connection, types.apply(table))) {
                pipeline()
                        .chain()
                        .events(table.router(), type)
                        .ifPresent(destination -> names.addAll(destination.topics()));
            }
        }
        // Deleted rows and logical messages can have types that no row has.
        if (tables.stream().allMatch(MappedTable::hasUuids)
                && (oneEvent || pipeline().routesMessages())) {
            pipeline().chain().usualEventTopics().stream()
                    .filter(name -> !name.equals("*"))
                    .forEach(names::add);
        }
        return topics.only(names);
    }

    /** The server resolves the name, so that the search path applies and a view or a single partition can be named. */
    private MappedTable read(Connection connection, String name) throws SQLException {
        CatalogReader catalog = new CatalogReader(connection);
        RowMapper<MappedTable> table = row -> {
            TableName id = new TableName(row.getString(2), row.getString(3));
            Map<String, CatalogTable.Column> columns = new LinkedHashMap<>();
            catalog.columns(row.getLong(1)).forEach(column -> columns.put(column.name(), column));
            Router router =
                    pipeline().routerOf(id).orElseGet(() -> pipeline().routers().get(0));
            MappedTable mapped = new MappedTable(id, row.getString(4), router, columns);
            return mapped.withRowFilter(
                    RowFilter.read(connection, pipeline().publication().orElse(""), row.getLong(1), mapped));
        };
        return Sql.first(connection, RESOLVE, table, name)
                .orElseThrow(() -> new OperationException(
                        "There is no table %s in this database. Check --jdbc-url, or name the outbox with --table or --connector."
                                .formatted(name)));
    }
}
