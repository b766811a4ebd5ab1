package io.outboxcdc.cli.verify;

import io.outboxcdc.client.ledger.Finding;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.Optional;

/** Takes findings, and forgets them when the judging begins anew with more records. */
public interface FindingSink {

    /**
     * Where a record lies.
     *
     * @param offset in the partition
     */
    record Place(String topic, int partition, long offset) {}

    /** Forgets what was taken. */
    void restart();

    /**
     * Takes one.
     *
     * @param id the event's id; {@link Finding#id} is only the ledger's key for it
     * @param place where the event was seen; empty when it was not
     */
    void take(Finding finding, String id, Optional<Place> place);

    /** Takes each record of the event that {@link VerifyOptions#eventId} names. */
    default void found(ConsumerRecord<?, ?> record, boolean deadLetter) {}

    /** The record that was just read is a discarded dead letter. */
    default void discarded() {}
}
