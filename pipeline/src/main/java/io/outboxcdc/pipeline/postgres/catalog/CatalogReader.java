package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.Catalog.Publication;
import io.outboxcdc.pipeline.postgres.catalog.Catalog.Role;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Relation;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

/** Reads a pipeline's objects from PostgreSQL 14 to 18. It needs no privileges, and writes and locks nothing. */
public final class CatalogReader {

    private final Connection connection;
    private final String with;

    public CatalogReader(Connection connection) throws SQLException {
        this.connection = connection;
        this.with = CatalogSql.withPublication(connection.getMetaData().getDatabaseMajorVersion());
    }

    /** Reads everything that the checks need. The {@code expected} tables count as outboxes whatever the connector captures. */
    public Catalog read(Pipeline pipeline, TableName... expected) throws SQLException {
        return read(pipeline, server(), slot(pipeline.slot().orElse("")), expected);
    }

    /** The same for a caller that has just read the server's settings and the pipeline's slot. */
    public Catalog read(Pipeline pipeline, ServerSettings server, Optional<ReplicationSlot> slot, TableName... expected)
            throws SQLException {
        TableSelection selection = new TableSelection(pipeline, List.of(expected));
        List<CatalogTable> tables = tables(selection);
        String slotName = pipeline.slot().orElse("");
        String publicationName = pipeline.publication().orElse("");
        RowMapper<Catalog> catalog = row -> {
            Optional<Publication> publication = publication(row);
            if (publication.filter(Publication::youngerThanSlot).isPresent()) {
                publication = Optional.of(PublicationAge.review(publication.get(), connection, slotName, tables));
            }
            return new Catalog(
                    connection.getCatalog(),
                    row.getString("encoding"),
                    server,
                    tables,
                    selection.missing(tables),
                    publication,
                    slot,
                    role(row),
                    new ShardReader(connection).publications(publicationName, Sql.array(row, "publications")));
        };
        return Sql.list(
                        connection,
                        with + CatalogSql.PIPELINE,
                        catalog,
                        publicationName,
                        slotName,
                        pipeline.role().orElse(""))
                .getFirst();
    }

    public ServerSettings server() throws SQLException {
        return Sql.first(connection, ServerSettings.SQL, ServerSettings::of).orElseThrow();
    }

    /** The slot with this name, in any database of the server. */
    public Optional<ReplicationSlot> slot(String name) throws SQLException {
        return Sql.first(connection, ReplicationSlot.QUERY + "WHERE s.slot_name = ?", ReplicationSlot::of, name);
    }

    /** The tables whose rows are meant to become events, whether or not they are published. */
    public List<CatalogTable> outboxTables(Pipeline pipeline) throws SQLException {
        return tables(new TableSelection(pipeline, List.of()));
    }

    /** One table, or the root of a partition. The publication need not exist. */
    public Optional<CatalogTable> table(TableName id, String publication) throws SQLException {
        return tables(new TableSelection(Pipeline.withoutConnector("", publication), List.of(id))).stream()
                .findFirst();
    }

    /** The columns of any relation, including a view or a single partition. */
    public List<Column> columns(long oid) throws SQLException {
        return Sql.list(connection, with + CatalogSql.COLUMNS, CatalogReader::column, "", new long[] {oid});
    }

    /** The tables that were added to a publication by name. */
    public List<TableName> publishedTables(String publication) throws SQLException {
        return Sql.list(
                connection,
                CatalogSql.PUBLISHED,
                row -> new TableName(row.getString(1), row.getString(2)),
                publication);
    }

    /** The tables and partitions whose updates or deletes fail because of this publication. It reads all of {@code pg_class}. */
    public List<TableName> tablesWithoutIdentity(String publication) throws SQLException {
        return Sql.list(
                connection,
                with + CatalogSql.WITHOUT_IDENTITY,
                row -> new TableName(row.getString(1), row.getString(2)),
                publication);
    }

    /** Whether the table exists and the polling relay publishes it. */
    public boolean isOfRelay(TableName id) throws SQLException {
        return table(id, "").filter(CatalogTable::ofRelay).isPresent();
    }

    private List<CatalogTable> tables(TableSelection selection) throws SQLException {
        String publication = selection.pipeline().publication().orElse("");
        Optional<String[]> names = selection.candidateNames();
        Map<Long, List<Relation>> trees = names.isPresent()
                ? byTable(
                        CatalogSql.NAMED_TABLES + CatalogSql.RELATIONS,
                        CatalogReader::relation,
                        publication,
                        names.get())
                : byTable(CatalogSql.ALL_TABLES + CatalogSql.RELATIONS, CatalogReader::relation, publication);
        long[] oids = trees.entrySet().stream()
                .filter(tree -> tree.getValue().stream().anyMatch(selection::isCandidate))
                .mapToLong(Map.Entry::getKey)
                .toArray();
        Map<Long, List<Column>> columns = new HashMap<>();
        Map<Long, CatalogTable> tables = new LinkedHashMap<>();
        Sql.RowHandler add = row -> {
            long oid = row.getLong("oid");
            List<Column> own = columns.computeIfAbsent(oid, _ -> new ArrayList<>());
            if (row.getString("attname") != null) {
                own.add(column(row));
            }
            tables.put(
                    oid,
                    new CatalogTable(
                            trees.getOrDefault(oid, List.of()),
                            List.copyOf(own),
                            Optional.ofNullable(row.getString("row_filter")),
                            row.getBoolean("of_relay"),
                            row.getBoolean("has_identity"),
                            Sql.array(row, "grantees"),
                            row.getBoolean("has_registry")));
        };
        Sql.forEach(connection, with + CatalogSql.TABLES_WITH_COLUMNS, add, publication, oids, oids);
        return selection.outboxes(List.copyOf(tables.values()));
    }

    private <T> Map<Long, List<T>> byTable(String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        return Sql.list(connection, with + sql, row -> Map.entry(row.getLong(1), mapper.map(row)), parameters).stream()
                .collect(groupingBy(Map.Entry::getKey, mapping(Map.Entry::getValue, toList())));
    }

    private static Relation relation(ResultSet row) throws SQLException {
        TableName id = new TableName(row.getString("nspname"), row.getString("relname"));
        return new Relation(id, row.getBoolean("partitioned"), row.getBoolean("logged"), row.getBoolean("published"));
    }

    private static Column column(ResultSet row) throws SQLException {
        return new Column(
                row.getString("attname"),
                row.getString("type"),
                row.getString("typcategory").charAt(0),
                row.getBoolean("user_type"),
                row.getBoolean("atthasdef"),
                row.getBoolean("identity"),
                row.getBoolean("generated"),
                row.getBoolean("published"));
    }

    private static Optional<Role> role(ResultSet row) throws SQLException {
        String name = row.getString("rolname");
        return name == null
                ? Optional.empty()
                : Optional.of(new Role(
                        name, row.getBoolean("rolcanlogin"), row.getBoolean("replicates"), row.getBoolean("at_limit")));
    }

    private static Optional<Publication> publication(ResultSet row) throws SQLException {
        if (row.getString("oid") == null) {
            return Optional.empty();
        }
        return Optional.of(new Publication(
                row.getLong("oid"),
                Sql.array(row, "operations"),
                row.getBoolean("pubviaroot"),
                row.getBoolean("wildcard") ? Optional.empty() : Optional.of(Set.copyOf(Sql.array(row, "tables"))),
                row.getBoolean("younger")));
    }
}
