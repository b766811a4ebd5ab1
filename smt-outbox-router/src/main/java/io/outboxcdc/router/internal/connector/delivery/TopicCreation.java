package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.router.internal.kafka.TopicCreator;
import io.outboxcdc.sql.internal.task.TopicPlan;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.ExecutionException;

/**
 * Creates a topic before its first record, where Connect or the brokers would give it the brokers' defaults. It waits out a broker
 * restart. After a lasting refusal, Connect, which can have another login, may still create the topic, or reports the obstacle.
 */
record TopicCreation(Request request, OutageWait outage) {

    static final Duration DELAY = Duration.ofMillis(500);

    /** One minute. A stopped broker counts again, so a longer refusal means that the replication factor is too high. */
    static final int MAX_PAUSES = 120;

    private static final Logger LOG = LoggerFactory.getLogger(TopicCreation.class);

    /** As {@link TopicCreator#create}. */
    interface Request {
        void create(TopicPlan plan) throws ExecutionException, InterruptedException;
    }

    /** Returns whether the topic now exists. */
    boolean create(TopicPlan plan) {
        for (int pauses = 0; ; pauses++) {
            try {
                request.create(plan);
                return true;
            } catch (ExecutionException e) {
                if (!TopicCreator.isTransient(e) || pauses == MAX_PAUSES) {
                    LOG.warn("The task cannot create topic {}: {}", plan.name(), e.getMessage());
                    return false;
                }
                if (pauses == 0) {
                    LOG.warn("Delivery is waiting until Kafka can create topic {}: {}", plan.name(), e.getMessage());
                }
                if (!outage.pauseOrFail(DELAY)) {
                    return false;
                }
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
    }
}
