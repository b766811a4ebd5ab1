package io.outboxcdc.stack.sql;

/**
 * A problem that would prevent events from reaching Kafka.
 *
 * @param code a stable identifier of the kind of problem
 * @param object the affected object, for example {@code publication outbox}
 * @param found what is wrong with the object
 * @param remedy the SQL to run or the script to apply
 * @deprecated use the findings of {@code outboxctl deploy --dry-run}
 */
@Deprecated
public record Finding(Code code, String object, String found, String remedy) {

    /** The problems that the preflight check detects. */
    public enum Code {
        WAL_LEVEL_NOT_LOGICAL,
        TABLE_MISSING,
        TABLE_OF_RELAY,
        TABLE_NOT_LOGGED,
        COLUMN_MISSING,
        COLUMN_TYPE,
        PUBLICATION_MISSING,
        PUBLICATION_WITHOUT_TABLE,
        PUBLICATION_WITHOUT_INSERTS,
        PUBLICATION_BEYOND_INSERTS,
        PUBLICATION_NOT_VIA_ROOT,
        PUBLICATION_WITHOUT_COLUMN,
        SLOT_MISSING,
        SLOT_LOST,
        SLOT_PLUGIN,
        SLOT_DATABASE,
        SLOT_ACTIVE,
        ROLE_MISSING,
        ROLE_WITHOUT_LOGIN,
        ROLE_WITHOUT_REPLICATION,
        NO_FREE_SLOT,
        NO_FREE_WAL_SENDER
    }

    @Override
    public String toString() {
        return code + " " + object + ": " + found + ". To do: " + remedy;
    }
}
