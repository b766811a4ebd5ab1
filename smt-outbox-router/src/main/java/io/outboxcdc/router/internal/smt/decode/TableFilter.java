package io.outboxcdc.router.internal.smt.decode;

import io.outboxcdc.router.internal.smt.model.BoundedCache;

import java.util.List;
import java.util.regex.Pattern;

/** Selects the outbox tables by {@code schema.table}. Without patterns it selects all, like the stock router. */
final class TableFilter {

    private static final int CACHE_SIZE = 1_000;

    private final List<Pattern> tables;
    private final BoundedCache<TableName, Boolean> known = new BoundedCache<>(CACHE_SIZE);

    TableFilter(List<Pattern> tables) {
        this.tables = tables;
    }

    boolean includesEveryTable() {
        return tables.isEmpty();
    }

    boolean includes(TableName table) {
        return includesEveryTable() || known.get(table, this::matches);
    }

    private boolean matches(TableName table) {
        String name = table.toString();
        return tables.stream().anyMatch(pattern -> pattern.matcher(name).matches());
    }
}
