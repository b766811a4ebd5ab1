package io.outboxcdc.boot;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The table has no unique constraint, so an effect that is applied twice shows as two rows. */
@Entity
class Parcel {

    record Sent(String parcelLabel) {}

    @Id
    String label;

    Parcel() {}

    Parcel(String label) {
        this.label = label;
    }
}
