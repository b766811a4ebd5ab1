package io.outboxcdc.devcli.demo;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * What writers do when the database does not take their transactions.
 *
 * @param patience how long one transaction is tried again
 * @param told hears, in a sentence, when an outage begins and when it is over
 */
public record Outages(Duration patience, Consumer<String> told) {

    /** The first failure ends the writers. */
    public static final Outages FATAL = new Outages(Duration.ZERO, sentence -> {});
}
