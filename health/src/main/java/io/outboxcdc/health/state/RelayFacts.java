package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Words;

import java.util.List;

/**
 * The polling relay's backlog.
 *
 * @param waiting estimated if it is large
 * @param attempts the most failed attempts among the oldest events
 * @param lostTopics deleted topics whose events have been neither replayed nor given up
 */
public record RelayFacts(long waiting, double oldestSeconds, int attempts, int instances, List<String> lostTopics) {

    public String describe() {
        return (waiting == 0
                        ? "No events are pending"
                        : Words.count(waiting, "event") + (waiting == 1 ? " is pending" : " are pending")
                                + ", the oldest for " + Words.duration(oldestSeconds))
                + "; " + (instances == 0 ? "no relay is running" : Words.count(instances, "relay") + " running") + "."
                + (lostTopics.isEmpty()
                        ? ""
                        : " Kafka has lost the events of " + String.join(", ", lostTopics)
                                + ": see TOPIC_LOST in the relay's log.");
    }

    /** What to do about events that are late or lost. */
    public String next() {
        if (instances == 0) {
            return "Start a polling relay: without one nothing is published.";
        }
        if (!lostTopics.isEmpty()) {
            return "Run the outboxctl replay command from the relay's log.";
        }
        return attempts > 0
                ? "One of them has failed " + Words.count(attempts, "time")
                        + ", and blocks its aggregate: see the relay's log."
                : "Check Kafka and the relay's log.";
    }
}
