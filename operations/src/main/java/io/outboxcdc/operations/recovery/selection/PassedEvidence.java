package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.sql.internal.task.PassedTransactions;

/**
 * The transactions that the connector's offset covers, in WAL that this server has.
 *
 * @param promoted whether the server has left the offset's timeline since
 */
public record PassedEvidence(PassedTransactions transactions, boolean promoted) {}
