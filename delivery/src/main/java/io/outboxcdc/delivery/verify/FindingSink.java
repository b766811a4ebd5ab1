package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Finding;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.Optional;
import java.util.UUID;

/** Receives the findings of a comparison. */
public interface FindingSink {

    /** A record's position. */
    record Place(String topic, int partition, long offset) {}

    /** Discards all findings, because the comparison restarts. */
    default void restart() {}

    /**
     * Receives a finding.
     *
     * @param id the event's id; {@link Finding#id} is only the ledger's key for it
     * @param place where the event was seen; empty when it was not
     */
    void take(Finding finding, String id, Optional<Place> place);

    /** Takes the explanation of each row without a record, before its finding if it has one. */
    default void absent(Absences.Absence absence) {}

    /** Takes each record that has an id, before any finding. The {@code key} is that of {@link Finding#id}. */
    default void read(UUID key, long timestamp) {}

    /** Takes each record of the event that {@link VerifyOptions#eventId} names. */
    default void found(ConsumerRecord<?, ?> record, boolean deadLetter) {}

    /** Takes each unknown event whose row was lost in a failover or restore, after all findings. */
    default void abandoned(String id, Place place) {}

    /** The record that was just read is a discarded dead letter. */
    default void discarded() {}

    /** The event that is searched for waits after a dead letter. */
    default void held() {}

    /** A transform drops the event of the row that was just read. */
    default void filtered() {}

    /** This many of the records that were found may be those of an earlier row with the id. */
    default void unproven(int records) {}

    static FindingSink both(FindingSink one, FindingSink other) {
        return new FindingSink() {
            @Override
            public void restart() {
                one.restart();
                other.restart();
            }

            @Override
            public void read(UUID key, long timestamp) {
                one.read(key, timestamp);
                other.read(key, timestamp);
            }

            @Override
            public void abandoned(String id, Place place) {
                one.abandoned(id, place);
                other.abandoned(id, place);
            }

            @Override
            public void take(Finding finding, String id, Optional<Place> place) {
                one.take(finding, id, place);
                other.take(finding, id, place);
            }
        };
    }
}
