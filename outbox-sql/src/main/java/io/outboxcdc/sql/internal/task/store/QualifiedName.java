package io.outboxcdc.sql.internal.task.store;

/** What the store needs of a {@code TableName}, which the plugin's jar does not include. */
public interface QualifiedName {
    String schema();

    String table();
}
