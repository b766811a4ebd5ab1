package io.outboxcdc.relay.change;

/** A column that is passed to the router. */
public record OutboxColumn(String name, ColumnType type) {}
