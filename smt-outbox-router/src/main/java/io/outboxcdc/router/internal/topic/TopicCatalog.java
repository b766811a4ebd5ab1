package io.outboxcdc.router.internal.topic;

import java.util.Objects;
import java.util.Set;

/**
 * What the router knows about the cluster's topics. This base class knows nothing, which is the case under the stock connector.
 *
 * <p>Connect gives a transform neither a Kafka client nor its task, but applies it on the thread that polls the task. The task
 * therefore binds its catalog to that thread.
 */
public class TopicCatalog {

    private static final TopicCatalog UNKNOWN = new TopicCatalog();

    private static final ThreadLocal<TopicCatalog> BOUND = new ThreadLocal<>();

    public static void bind(TopicCatalog catalog) {
        BOUND.set(catalog);
    }

    /** Must be called on the thread that called {@link #bind}, because Connect reuses it for other tasks. */
    public static void unbind() {
        BOUND.remove();
    }

    public static TopicCatalog current() {
        return Objects.requireNonNullElse(BOUND.get(), UNKNOWN);
    }

    /** Renews the limits in the background when that is due, so that {@link #limits} need not wait. Never blocks. */
    public void refreshAhead() {}

    /** Blocks while a broker restart prevents the creation of this topic; cheap enough to call for every record. */
    public void awaitCreatable(String topic) {}

    /** The topics known to exist. Returns the same object until the list is read again. */
    public Set<String> names() {
        return Set.of();
    }

    /** The recent limits of a topic; cheap enough to call for every record. */
    public TopicLimits limits(String topic) {
        return TopicLimits.UNKNOWN;
    }

    /** The limits as of now, so that no row is rejected for a limit that was just raised. */
    public TopicLimits freshLimits(String topic) {
        return limits(topic);
    }
}
