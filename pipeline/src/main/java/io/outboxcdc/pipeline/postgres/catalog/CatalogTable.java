package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.Optional;

/**
 * A table, and what one publication publishes of it.
 *
 * @param relations the table, followed by its partitions at all levels
 * @param rowFilter the publication's condition, unless other filtered publications share the table
 * @param ofRelay whether the polling relay publishes it
 * @param grantees the roles besides the owner and the members of the writer role that may read or insert rows, or {@code PUBLIC}
 * @param hasRegistry whether our scripts have installed it, so that retention waits for a replay
 */
public record CatalogTable(
        List<Relation> relations,
        List<Column> columns,
        Optional<String> rowFilter,
        boolean ofRelay,
        boolean hasReplicaIdentity,
        List<String> grantees,
        boolean hasRegistry) {

    /**
     * The table or a partition.
     *
     * @param published whether the publication includes it or an ancestor
     */
    public record Relation(TableName id, boolean partitioned, boolean logged, boolean published) {}

    /**
     * A column.
     *
     * @param type as {@code format_type} writes it, without modifiers; for a domain, the base type
     * @param category the type's {@code pg_type.typcategory}
     * @param userType whether it is an enum or a domain
     * @param published false when a column list omits it, or when it is generated and pgoutput does not send it
     */
    public record Column(
            String name,
            String type,
            char category,
            boolean userType,
            boolean hasDefault,
            boolean identity,
            boolean generated,
            boolean published) {}

    public Relation root() {
        return relations.get(0);
    }

    public TableName id() {
        return root().id();
    }

    /** The relations that store rows. */
    public List<Relation> leaves() {
        return relations.stream().filter(relation -> !relation.partitioned()).toList();
    }

    public boolean published() {
        return root().published() || (!leaves().isEmpty() && leaves().stream().allMatch(Relation::published));
    }

    public List<String> columnNames() {
        return columns.stream().map(Column::name).toList();
    }

    public Optional<Column> column(String name) {
        return columns.stream().filter(column -> column.name().equals(name)).findFirst();
    }

    /** The router that receives its rows, under the table's name or a partition's. */
    public Optional<Router> router(Pipeline pipeline) {
        return relations.stream()
                .flatMap(relation -> pipeline.routerOf(relation.id()).stream())
                .findFirst();
    }
}
