package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.kafka.KafkaAcls;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.TopicPlan;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Refuses a connector that may not write its heartbeats, because the first one would stop its task. Kafka tells a client only its
 * own privileges, so this needs {@code client} to have the connector's login.
 */
record HeartbeatAclCheck(Properties client, Pipeline pipeline, Optional<Pipeline> deployed) {

    private static final String JAAS = "sasl.jaas.config";

    /** Matches no name that a config provider supplies. */
    private static final Pattern USER = Pattern.compile("\\busername\\s*=\\s*[\"']?([^\"'\\s;$]+)[\"'\\s;]");

    Optional<Problem> finding(KafkaCluster kafka) throws InterruptedException {
        Optional<String> topic = heartbeats(pipeline).filter(name -> !name.contains("*"));
        ConnectorSettings producer = pipeline.settings().under("producer.override.");
        Optional<String> login = user(String.valueOf(client.get(JAAS)));
        boolean named = login.isPresent() && login.equals(producer.text(JAAS).flatMap(HeartbeatAclCheck::user));
        // Connect does not reveal the worker's login. One that may write the connector's events is taken for it, unless
        // the
        // connector already sends these heartbeats.
        boolean ofWorker = producer.text(JAAS).isEmpty()
                && deployed.isPresent()
                && !deployed.flatMap(HeartbeatAclCheck::heartbeats).equals(topic);
        if (topic.isEmpty()
                || !(named || ofWorker)
                || producer.text("bootstrap.servers").isPresent()) {
            return Optional.empty();
        }
        Admin admin = Admin.create(
                KafkaClients.withTimeout(client, KafkaClients.timeout(client).orElse(KafkaClients.TIMEOUT)));
        try {
            boolean denied =
                    !KafkaAcls.allows(admin, topic.get(), AclOperation.WRITE).orElse(true)
                            || (needsCreate(kafka, topic.get()) && KafkaAcls.deniesCreation(admin, topic.get()));
            return denied && (named || writesEvents(admin, kafka))
                    ? Optional.of(refusal(topic.get(), named))
                    : Optional.empty();
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /** With {@code topic.creation} settings, Connect can create the topic under another login. */
    private boolean needsCreate(KafkaCluster kafka, String topic) {
        return !kafka.topicNames().contains(topic)
                && pipeline.settings().under(TopicPlan.DEFAULT_GROUP).raw().isEmpty();
    }

    private Problem refusal(String heartbeats, boolean named) {
        List<String> topics = new ArrayList<>(List.of(heartbeats));
        topics.addAll(pipeline.deadLetterTopics());
        return Problem.error(
                "KAFKA_ACL",
                "brokers",
                (named ? "the connector's Kafka login" : "this Kafka login may write the connector's events, but")
                        + " may not create or write topic " + heartbeats + ": the first heartbeat would stop the task",
                (named ? "" : "If the workers have another login that may, add --accept KAFKA_ACL. ")
                        + KafkaAcls.grant(
                                client, List.of(KafkaAcls.rule("Write Create DescribeConfigs", "topic", topics))));
    }

    private boolean writesEvents(Admin admin, KafkaCluster kafka) throws InterruptedException {
        Optional<String> events = kafka.topicNames().stream()
                .filter(pipeline::isEventTopic)
                .sorted()
                .findFirst();
        return events.isPresent()
                && KafkaAcls.allows(admin, events.get(), AclOperation.WRITE).orElse(false);
    }

    private static Optional<String> heartbeats(Pipeline pipeline) {
        return pipeline.heartbeatTopic().filter(topic -> pipeline.sendsHeartbeats());
    }

    private static Optional<String> user(String jaas) {
        return USER.matcher(jaas).results().findFirst().map(found -> found.group(1));
    }
}
