package io.outboxcdc.router.internal.link;

import io.outboxcdc.router.internal.smt.decode.SourceCatalog;
import io.outboxcdc.router.internal.smt.model.Masking;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.RowProtection;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Everything that the SMT asks of its task. These calls may query, write and wait, which the {@link Router} never does itself. The
 * defaults stand for a task that keeps no state.
 */
public interface TaskLink extends SourceCatalog {

    /** The router's options that follow from the connector's, which Connect does not show to a transform. */
    default Map<String, String> routerDefaults() {
        return Map.of();
    }

    default TopicCatalog topics() {
        return TopicCatalog.UNKNOWN;
    }

    /** What the task would need to hold an aggregate, to complete the words "It needs ..."; empty if it holds. */
    default Optional<String> lackedForHolds() {
        return Optional.of("connector.class=io.outboxcdc.router.OutboxConnector, which reads PostgreSQL in Kafka"
                + " Connect, and the tables of: outboxctl holds install");
    }

    /** Applies {@code router} to a change. For a dead letter, it first stores what a redrive needs, and enforces its rule. */
    default Routed route(ConnectRecord<?> change, Function<ConnectRecord<?>, Routed> router) {
        Routed routed = router.apply(change);
        routed.letter().ifPresent(letter -> letter.enforce(RowProtection.UNSUPPORTED));
        return routed;
    }

    /** The verdict under {@code on.invalid.event=hold}, where it also depends on the aggregate's earlier events. */
    default Verdict decideWithHolds(ConnectRecord<?> change, Router router) {
        throw new ConnectException(TaskCode.HOLD_UNSUPPORTED.message(
                "on.invalid.event=hold needs connector.class=io.outboxcdc.router.OutboxConnector in Kafka Connect."
                        + " Change the class, or use dead-letter or fail."));
    }

    /**
     * Returns the record that Connect is to send for an event, or null if a later transform filters it out.
     *
     * @param expanded whether the value's schema is inferred from each row
     */
    default <R extends ConnectRecord<R>> @Nullable R publish(R event, boolean expanded) throws RejectedException {
        return event;
    }

    /** Returns the record that Connect is to send for a dead letter, which is never dropped or rejected. */
    default <R extends ConnectRecord<R>> R publishDeadLetter(R letter) {
        return letter;
    }

    /** What a later transform may mask of an event. It cannot do that to a dead letter, whose value is one text. */
    default Masking masking(ConnectRecord<?> change) {
        return Masking.NONE;
    }

    /** False if this topic may delete dead letters, by retention or compaction. */
    default boolean keepsLetters(String topic) {
        return true;
    }

    /** Releases what the link has opened for its router. */
    default void routerClosed() {}

    /** Whether Connect may skip the record if the SMT throws. True if the connector's configuration is unknown. */
    default boolean maySkip(ConnectRecord<?> change) {
        return true;
    }
}
