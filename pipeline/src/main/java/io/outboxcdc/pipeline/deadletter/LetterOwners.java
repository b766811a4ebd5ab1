package io.outboxcdc.pipeline.deadletter;

import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Assigns dead letters to outboxes. Without {@code publish_via_partition_root} a letter names a partition, which may be gone by now. */
record LetterOwners(List<TableName> outboxes, List<CatalogTable> partitioned) {

    static LetterOwners read(Connection connection, List<TableName> outboxes) throws SQLException {
        List<CatalogTable> partitioned = new ArrayList<>();
        for (TableName outbox : outboxes) {
            new CatalogReader(connection)
                    .table(outbox, "")
                    .filter(table -> table.id().equals(outbox) && table.root().partitioned())
                    .ifPresent(partitioned::add);
        }
        return new LetterOwners(outboxes, partitioned);
    }

    Optional<TableName> of(DeadLetter letter) {
        String name = letter.table().orElse("");
        return letter.outbox(outboxes)
                .or(() -> root(table -> table.relations().stream()
                        .anyMatch(relation -> relation.id().unquoted().equals(name))))
                .or(() -> root(table -> name.matches(Pattern.quote(table.id().unquoted() + "_") + "[py]?\\d{4}.*")));
    }

    private Optional<TableName> root(Predicate<CatalogTable> hasPartition) {
        return partitioned.stream().filter(hasPartition).map(CatalogTable::id).findFirst();
    }
}
