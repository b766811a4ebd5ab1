package io.outboxcdc.pipeline.kafka;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.internal.task.ShellCommand;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ACLs that a pipeline's clients need, as arguments of {@code kafka-acls.sh}. The script of {@code init} and every refusal take
 * them from here.
 */
public final class KafkaAcls {
    private static final Pattern USER = Pattern.compile("username\\s*=\\s*[\"']?([\\w.@-]+)");
    private static final String READ = "Read DescribeConfigs";

    private KafkaAcls() {}

    /** For the monitor and {@code outboxctl}. */
    public static List<String> ofReader(Pipeline pipeline) {
        return List.of(rule(READ, "topic", topics(pipeline)), "--operation DescribeConfigs --cluster");
    }

    /** For a connector and its shards, on the workers of this group. */
    public static List<String> ofConnector(String name, Pipeline pipeline, String group, String offsetsTopic) {
        return List.of(
                rule("Write Create DescribeConfigs", "topic", topics(pipeline)),
                rule("Read Write DescribeConfigs", "topic", List.of(offsetsTopic)),
                rule(
                        "Write",
                        "transactional-id",
                        List.of(group + "-" + Shard.of(name).base() + "-*")));
    }

    /** The topics that a pipeline writes. A {@code *} stands for any text. */
    public static List<String> topics(Pipeline pipeline) {
        return Stream.of(
                        pipeline.chain().usualEventTopics(),
                        pipeline.deadLetterTopics(),
                        pipeline.heartbeatTopic().stream().toList())
                .flatMap(Collection::stream)
                .toList();
    }

    /**
     * Whether the client's login may do this to a topic; empty if Kafka does not say. Read and Write imply Describe, so a login
     * that may not describe a topic may do neither.
     */
    public static Optional<Boolean> allows(Admin admin, String topic, AclOperation operation)
            throws InterruptedException {
        try {
            return admin
                    .describeTopics(List.of(topic), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                    .allTopicNames()
                    .get()
                    .values()
                    .stream()
                    .flatMap(described -> Optional.ofNullable(described.authorizedOperations()).stream())
                    // A server that reports no operation at all, not even Describe, does not implement the request.
                    .filter(allowed -> !allowed.isEmpty())
                    .map(allowed -> allowed.contains(operation))
                    .findFirst();
        } catch (ExecutionException e) {
            return e.getCause() instanceof TopicAuthorizationException ? Optional.of(false) : Optional.empty();
        }
    }

    /** Whether the client's login lacks the ACL to create this topic. Creates nothing. */
    public static boolean deniesCreation(Admin admin, String topic) throws InterruptedException {
        try {
            NewTopic wanted = new NewTopic(topic, Optional.empty(), Optional.empty());
            admin.createTopics(List.of(wanted), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get();
            return false;
        } catch (ExecutionException e) {
            return e.getCause() instanceof TopicAuthorizationException;
        }
    }

    /** Allows the space-separated operations. If a name has a {@code *}, all names count as prefixes. */
    public static String rule(String operations, String resource, Collection<String> names) {
        boolean prefixed = names.stream().anyMatch(name -> name.contains("*"));
        return "--operation " + operations.replace(" ", " --operation ")
                + (prefixed ? " --resource-pattern-type prefixed" : "")
                + names.stream()
                        .map(name -> name.replaceFirst("\\*.*", ""))
                        .map(name ->
                                " --" + resource + " " + (name.isEmpty() ? "TOPIC_PREFIX" : ShellCommand.quoted(name)))
                        .distinct()
                        .collect(Collectors.joining());
    }

    /** The request to an administrator, for the login of these client settings. */
    public static String grant(Map<?, ?> client, List<String> rules) {
        Matcher user = USER.matcher(String.valueOf(client.get("sasl.jaas.config")));
        String principal = "User:" + (user.find() ? user.group(1) : "LOGIN");
        return rules.stream()
                .map(rule ->
                        "kafka-acls.sh --bootstrap-server BROKER --command-config ADMIN.properties --add --allow-principal "
                                + ShellCommand.quoted(principal) + " " + rule)
                .collect(Collectors.joining("; ", "Ask the Kafka administrator to run: ", ""));
    }

    /** The request for what a reader was refused; empty if the failure has another cause. */
    public static Optional<String> missing(Map<?, ?> client, @Nullable Throwable failure) {
        if (failure instanceof TopicAuthorizationException denied
                && !denied.unauthorizedTopics().isEmpty()) {
            return Optional.of(grant(client, List.of(rule(READ, "topic", new TreeSet<>(denied.unauthorizedTopics())))));
        }
        return failure == null ? Optional.empty() : missing(client, failure.getCause());
    }
}
