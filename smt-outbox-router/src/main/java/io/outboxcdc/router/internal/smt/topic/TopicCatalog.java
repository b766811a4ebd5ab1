package io.outboxcdc.router.internal.smt.topic;

import java.util.Set;

/** What the router knows about the cluster's topics. By default it knows nothing, as under the stock connector. */
public interface TopicCatalog {

    TopicCatalog UNKNOWN = new TopicCatalog() {};

    /** The topics known to exist. Returns the same object until the list is read again. */
    default Set<String> names() {
        return Set.of();
    }

    /** The topics that this connector is known to have written, also before the task's start. */
    default Set<String> written() {
        return Set.of();
    }

    /** Whether an event is written to the topic that the router chooses, so that {@link #names} shows the router's topics. */
    default boolean listsEventTopics() {
        return false;
    }

    /** The recent limits of a topic; cheap enough to call for every record. */
    default TopicLimits limits(String topic) {
        return TopicLimits.UNKNOWN;
    }

    /** The limits as of now, so that no row is rejected for a limit that was just raised. */
    default TopicLimits freshLimits(String topic) {
        return limits(topic);
    }
}
