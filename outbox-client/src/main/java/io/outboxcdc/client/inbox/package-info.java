/**
 * Idempotent consumers: a message's claim and its effect commit in one database transaction. {@link
 * io.outboxcdc.client.inbox.Inbox} needs only the JDK; {@link io.outboxcdc.client.inbox.InboxConsumer} also needs
 * {@code kafka-clients}.
 */
@NullMarked
package io.outboxcdc.client.inbox;

import org.jspecify.annotations.NullMarked;
