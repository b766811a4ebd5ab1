package io.outboxcdc.admin.internal.state;

/**
 * What an outbox says that the polling relay publishes.
 *
 * @param waiting events that are still to be published; where there are many, as the server estimates
 * @param oldestSeconds how old the oldest of them is; 0 when there is none
 * @param attempts how often publishing one of the first of them has failed
 * @param instances relays that run
 */
public record RelayFacts(long waiting, double oldestSeconds, int attempts, int instances) {

    /** In one sentence. */
    public String describe() {
        return (waiting == 0
                        ? "No events are pending"
                        : Words.count(waiting, "event") + (waiting == 1 ? " is pending" : " are pending")
                                + ", the oldest for " + Words.duration(oldestSeconds))
                + "; " + (instances == 0 ? "no relay is running" : Words.count(instances, "relay") + " running") + ".";
    }

    /** What to do about events that are late. */
    public String next() {
        if (instances == 0) {
            return "Start a polling relay: without one nothing is published.";
        }
        return attempts > 0
                ? "One of them has failed " + Words.count(attempts, "time")
                        + ", and blocks its aggregate: see the relay's log."
                : "Check Kafka and the relay's log.";
    }
}
