package io.outboxcdc.client.inbox;

/**
 * The totals of a consumer since it was created.
 *
 * @param handled messages whose effect was committed
 * @param repeats duplicates that were skipped
 * @param stored messages stored in {@code inbox_message}
 * @param failures failed attempts
 * @param parked messages parked for an operator
 * @param deadLetters messages sent to the dead-letter topic
 * @param databaseTroubles operations that were retried because the database was unavailable
 * @param withoutId messages without a usable {@code id} header, identified by topic, partition and offset
 */
public record InboxCounts(
        long handled,
        long repeats,
        long stored,
        long failures,
        long parked,
        long deadLetters,
        long databaseTroubles,
        long withoutId) {}
