package io.outboxcdc.client.inbox;

import java.util.UUID;

/**
 * A row of {@code inbox_message}.
 *
 * @param rowId its {@code ctid}, which is valid while the row is locked
 * @param lane the queue of its topic and key
 * @param attempts the number of failed attempts
 * @param due whether it may be handled now; if not, it blocks the later messages of its lane
 */
record StoredMessage(String rowId, long seq, UUID lane, int attempts, boolean due, InboxMessage message) {}
