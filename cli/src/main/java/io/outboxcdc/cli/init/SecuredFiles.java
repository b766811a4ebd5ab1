package io.outboxcdc.cli.init;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.pipeline.kafka.KafkaAcls;
import io.outboxcdc.pipeline.model.Pipeline;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds Kafka's TLS settings, logins and ACLs to a pipeline's files. The connector has its own login, so that it cannot change the workers'
 * configuration, and other connectors are not affected.
 *
 * @param secrets the folder with the CA certificate and the passwords
 * @param worker the existing worker's properties
 */
record SecuredFiles(String name, String secrets, Properties worker, List<String> consumers) {
    static final String WORKER = "connect-worker.properties";
    static final String SCRIPT = "kafka-admin.sh";

    private static final String FILE_PROVIDER =
            "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider\n";

    void addTo(Map<String, String> files, Pipeline pipeline) throws IOException {
        ObjectMapper json = new ObjectMapper();
        for (Map.Entry<String, String> file : files.entrySet()) {
            if (file.getKey().matches("connector.*\\.json")) {
                ObjectNode connector = (ObjectNode) json.readTree(file.getValue());
                for (String client : List.of("producer", "consumer", "admin")) {
                    login(name + "-connector")
                            .forEach((key, value) -> connector.put(client + ".override." + key, value));
                }
                file.setValue(connector.toPrettyString() + "\n");
            }
        }
        if (!workerHasLogin()) {
            files.put(
                    WORKER,
                    "\n# The workers' login. Each other connector needs one too.\n"
                            + text("", login(name + "-worker")));
        }
        files.computeIfPresent(
                PipelineFiles.MONITOR,
                (file, text) -> text
                        + client("connect.main.kafka.", name + "-monitor")
                        + (consumers.isEmpty()
                                ? ""
                                : "connect.main.consumer.groups=" + String.join(",", consumers) + "\n"));
        files.put(
                "outboxctl.properties",
                "# For outboxctl --config, or OUTBOXCTL_CONFIG.\nconnector=" + name + "\n"
                        + client("kafka.", name + "-operator"));
        files.put(
                "clients/polling-relay.properties",
                "# Add these settings to the relay's configuration.\n" + client("kafka.", name + "-relay"));
        consumers.forEach(group -> files.put(
                "clients/" + group + "-consumer.properties",
                "group.id=" + group + "\nisolation.level=read_committed\n" + client("", group)));
        files.put(
                SCRIPT,
                ServerFiles.template(
                        SCRIPT,
                        Map.of(
                                "name",
                                name,
                                "worker",
                                workerHasLogin() ? "" : name + "-worker",
                                "secrets",
                                secrets,
                                "logins",
                                logins(pipeline))));
    }

    private String logins(Pipeline pipeline) {
        String group = worker.getProperty("group.id");
        StringBuilder script = new StringBuilder();
        if (!workerHasLogin()) {
            List<String> topics = Stream.of("config", "offset", "status")
                    .map(kind -> worker.getProperty(kind + ".storage.topic"))
                    .toList();
            script.append(section(
                    "The Connect workers.",
                    name + "-worker",
                    List.of(
                            KafkaAcls.rule("Read Write Create DescribeConfigs", "topic", topics),
                            KafkaAcls.rule("Read", "group", List.of(group)),
                            KafkaAcls.rule("Write", "transactional-id", List.of("connect-cluster-" + group)))));
        }
        script.append(section(
                "The connector and its shards.",
                name + "-connector",
                KafkaAcls.ofConnector(name, pipeline, group, worker.getProperty("offset.storage.topic"))));
        List<String> reader = new ArrayList<>(KafkaAcls.ofReader(pipeline));
        if (!consumers.isEmpty()) {
            reader.add(KafkaAcls.rule("Describe", "group", consumers));
        }
        script.append(section("The monitor and its audit.", name + "-monitor", reader));
        script.append(section("outboxctl.", name + "-operator", reader));
        consumers.forEach(consumer -> script.append(section(
                "A consumer.",
                consumer,
                List.of(
                        KafkaAcls.rule("Read", "topic", pipeline.chain().usualEventTopics()),
                        KafkaAcls.rule("Read", "group", List.of(consumer))))));
        return script.toString();
    }

    private static String section(String comment, String login, List<String> rules) {
        return rules.stream()
                .map(rule -> "allow " + login + " " + rule + "\n")
                .collect(Collectors.joining("", "\n# " + comment + "\nlogin " + login + "\n", ""));
    }

    private boolean workerHasLogin() {
        return worker.containsKey("sasl.jaas.config") || worker.containsKey("ssl.keystore.location");
    }

    private String client(String prefix, String login) {
        return text(prefix, login(login)) + prefix + "config.providers=file\n" + prefix + FILE_PROVIDER;
    }

    private Map<String, String> login(String login) {
        return new TreeMap<>(Map.of(
                "security.protocol", "SASL_SSL",
                "sasl.mechanism", "SCRAM-SHA-512",
                "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"${file:%s/%1$s.password:password}\";"
                                .formatted(login, secrets),
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", secrets + "/ca.pem"));
    }

    private static String text(String prefix, Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(setting -> prefix + setting + "\n")
                .collect(Collectors.joining());
    }
}
