package io.outboxcdc.demo.run;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * How writers handle a database outage.
 *
 * @param retryTimeout how long a transaction is retried
 * @param told is notified when an outage begins and ends
 */
public record OutagePolicy(Duration retryTimeout, Consumer<String> told) {

    /** The first failure ends the writers. */
    public static final OutagePolicy FATAL = new OutagePolicy(Duration.ZERO, sentence -> {});
}
