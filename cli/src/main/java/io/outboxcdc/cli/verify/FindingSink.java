package io.outboxcdc.cli.verify;

import io.outboxcdc.client.ledger.Finding;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.Optional;
import java.util.UUID;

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

    /** Takes each record that has an id, before any finding. The {@code key} is that of {@link Finding#id}. */
    default void read(UUID key, long timestamp) {}

    /** Takes each record of the event that {@link VerifyOptions#eventId} names. */
    default void found(ConsumerRecord<?, ?> record, boolean deadLetter) {}

    /** Takes each unknown event whose row was lost in a failover or restore, after all findings. */
    default void abandoned(String id, Place place) {}

    /** The record that was just read is a discarded dead letter. */
    default void discarded() {}
}
