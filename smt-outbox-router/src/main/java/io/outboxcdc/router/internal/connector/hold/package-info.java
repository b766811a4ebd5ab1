/**
 * Connector: keeps what a dead letter needs in PostgreSQL, which is its row and, if the task holds, its
 * <i>followers</i>, the later events of its aggregate. Internal: may change in any release.
 *
 * <p>PostgreSQL and Kafka share no transaction. Each record therefore gets a rising number, its <i>step</i>, which is stored both in its
 * offset and in the ledger changes that it causes.
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>A ledger change commits before any offset can cover its step, so the slot never passes an event that is neither in Kafka nor
 *       in the ledger.
 *   <li>A released follower is only marked as removed, and is deleted once Kafka has committed its step. At each start,
 *       {@code HoldStartup} undoes the steps that no offset covers. It keeps followers that the stream will not repeat.
 *   <li>While a key has entries, all its events pass through the ledger, and none leaves before an earlier dead letter of its
 *       aggregate is resolved. A redrive takes its dead letter's place.
 *   <li>Every write first checks the slot's row in {@code outbox_hold_reader}, which fences an earlier task. That row and the offset both
 *       count the writes, so one that a failover has lost fails the task with {@code OFFSET_GAP}. If a frozen worker
 *       stores an offset for steps that were undone, the next stream starts at the slot instead, however often its
 *       successors have started since.
 *   <li>A follower that no longer fits the settings is published as it was held, or becomes a dead letter. Other aggregates flow.
 *   <li>A batch's holds and kept rows take one commit, before its first dead letter is sent.
 *   <li>A dead letter that omits a value waits until its row is found and protected from retention. If that is impossible, the
 *       task fails.
 *   <li>The task releases a kept row only for its own slot, and only after Kafka has committed that event to its topic.
 * </ol>
 *
 * <h2>Threads</h2>
 *
 * <p>The task's thread polls, applies the router and commits Kafka transactions. It owns all state and all database connections, so
 * nothing is locked. With at-least-once, two volatile values cross threads: the slot confirmer reports the committed step through
 * {@code OutboxTaskLink.committed}, and Connect's offset committer reads the write count through {@code RecordOffset}. Debezium calls
 * {@code StockTaskLink} on its coordinator thread, which shares only concurrent maps with the router.
 */
@NullMarked
package io.outboxcdc.router.internal.connector.hold;

import org.jspecify.annotations.NullMarked;
