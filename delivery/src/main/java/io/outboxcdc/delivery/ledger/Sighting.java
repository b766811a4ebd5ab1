package io.outboxcdc.delivery.ledger;

import java.util.Comparator;
import java.util.UUID;

/**
 * A consumed record.
 *
 * @param id the event id
 * @param position its partition and offset
 * @param deadLetter whether it came from the dead-letter topic
 * @param later whether it may have committed after the table was read, which would explain a missing row
 */
public record Sighting(UUID id, Position position, boolean deadLetter, boolean later) {

    static final Comparator<Sighting> ORDER = (one, other) -> {
        int order = one.id.compareTo(other.id);
        return order != 0 ? order : one.position.compareTo(other.position);
    };
}
