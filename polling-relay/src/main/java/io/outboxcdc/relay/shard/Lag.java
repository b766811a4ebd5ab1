package io.outboxcdc.relay.shard;

import java.time.Duration;
import java.time.Instant;

/** The last measurement of the oldest unpublished event's age. */
record Lag(Duration age, Instant measured) {

    /**
     * The lag to report. A database that goes silent fails no query for a minute. So once the measurement is older than {@code
     * validFor}, the relay assumes that it has published nothing since.
     */
    long seconds(Instant now, Duration validFor) {
        Duration since = Duration.between(measured, now);
        return (since.compareTo(validFor) > 0 ? age.plus(since) : age).toSeconds();
    }
}
