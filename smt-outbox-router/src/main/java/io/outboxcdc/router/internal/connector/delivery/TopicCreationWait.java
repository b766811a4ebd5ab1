package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.output.OutageWait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Delays the first record of a new topic during a broker restart. Kafka places no replica on a broker that is shutting down, and Connect
 * fails the task if that leaves too few. Connect still creates the topic, and reports every other obstacle.
 *
 * @param lacksBrokers whether Kafka has too few usable brokers for this topic
 */
record TopicCreationWait(Predicate<NewTopic> lacksBrokers, Map<String, String> connector, OutageWait outage) {

    private static final Logger LOG = LoggerFactory.getLogger(TopicCreationWait.class);
    private static final Duration DELAY = Duration.ofMillis(500);

    /** One minute. A stopped broker counts again, so a longer refusal means that the replication factor is too high. */
    static final int MAX_PAUSES = 120;

    /** Short, because the task may have a Kafka transaction open. */
    private static final int TIMEOUT_MILLIS = 2_000;

    static TopicCreationWait of(Admin admin, Map<String, String> connector, OutageWait outage) {
        return new TopicCreationWait(topic -> lacksBrokers(admin, topic), connector, outage);
    }

    void await(String topic) {
        NewTopic wanted = new NewTopic(topic, 1, replicationFactor(topic));
        try {
            for (int pauses = 0; pauses < MAX_PAUSES && lacksBrokers.test(wanted); pauses++) {
                if (pauses == 0) {
                    LOG.warn(
                            "Delivery is waiting: Kafka has too few brokers for the replication factor of the new topic {}",
                            topic);
                }
                if (!outage.pause(DELAY)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ReflectiveOperationException e) {
            throw new ConnectException("Cannot commit the records before the first one of topic " + topic, e);
        }
    }

    /** As Connect chooses it: from the first group that matches, then from the default group. -1 is the broker's default. */
    private short replicationFactor(String topic) {
        return list("groups").stream()
                .filter(group -> !group.equals("default"))
                .filter(group -> matches(group + ".include", topic) && !matches(group + ".exclude", topic))
                .findFirst()
                .flatMap(group -> setting(group + ".replication.factor"))
                .or(() -> setting("default.replication.factor"))
                .map(Short::valueOf)
                .orElse((short) -1);
    }

    private boolean matches(String name, String topic) {
        return Pattern.matches(String.join("|", list(name)), topic);
    }

    private List<String> list(String name) {
        return Arrays.asList(setting(name).orElse("").split("\\s*,\\s*", -1));
    }

    private Optional<String> setting(String name) {
        return Optional.ofNullable(connector.get("topic.creation." + name)).map(String::strip);
    }

    private static boolean lacksBrokers(Admin admin, NewTopic topic) {
        CreateTopicsOptions dryRun =
                new CreateTopicsOptions().validateOnly(true).timeoutMs(TIMEOUT_MILLIS);
        try {
            admin.createTopics(List.of(topic), dryRun).all().get();
            return false;
        } catch (ExecutionException e) {
            return e.getCause() instanceof InvalidReplicationFactorException;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
