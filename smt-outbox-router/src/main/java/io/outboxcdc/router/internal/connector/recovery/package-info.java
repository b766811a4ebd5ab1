/**
 * Connector: publishes the events that {@code slot recover} has listed, before those of the new slot. Internal: may change in any
 * release.
 *
 * <ol>
 *   <li>Each committed event is in the list or in the slot, never in both.
 *   <li>The offset names the list and counts its published events, so a task resumes inside it as it does inside the stream.
 *   <li>The slot is not confirmed past its start until Kafka has committed the whole list, and the database has recorded that. A slot
 *       that moves earlier was read by something that skipped the list, and has a replay pending.
 * </ol>
 */
@NullMarked
package io.outboxcdc.router.internal.connector.recovery;

import org.jspecify.annotations.NullMarked;
