package io.outboxcdc.router.internal.smt.decode;

import java.util.Optional;

/**
 * The origin of a change, from its {@code source} block.
 *
 * @param table the source table, or else the table in the name of the envelope's schema
 * @param lsn the WAL position in PostgreSQL's notation, such as {@code 0/16B3748}
 * @param transaction the transaction's id
 */
public record SourcePosition(Optional<TableName> table, Optional<String> lsn, Optional<String> transaction) {

    public String tableOrUnknown() {
        return table.map(TableName::toString).orElse("(unknown)");
    }
}
