package io.outboxcdc.it.platforms.brokers;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.ReservedPorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A RabbitMQ node with its own port mapper. */
final class RabbitBroker extends TestBroker {

    private final Map<String, List<Received>> taken = new HashMap<>();
    private final LoggedProcess portMapper;
    private final LoggedProcess server;
    private final LoggedProcess importer;

    RabbitBroker(Path folder) throws IOException {
        super("rabbitmq", folder);
        String erlang = "+sbwt none +sbwtdcpu none +sbwtdio none -setcookie test" + port
                + " -kernel inet_dist_use_interface {127,0,0,1}";
        Map<String, String> environment = Map.ofEntries(
                Map.entry("HOME", folder.toString()),
                Map.entry("LANG", "C.UTF-8"),
                Map.entry("ERL_EPMD_ADDRESS", "127.0.0.1"),
                Map.entry("ERL_EPMD_PORT", "" + ReservedPorts.next()),
                Map.entry("RABBITMQ_DIST_PORT", "" + ReservedPorts.next()),
                Map.entry("RABBITMQ_NODENAME", "test@localhost"),
                Map.entry("RABBITMQ_MNESIA_BASE", folder + "/rabbitmq"),
                Map.entry("RABBITMQ_LOG_BASE", folder.toString()),
                Map.entry(
                        "RABBITMQ_CONFIG_FILE",
                        Files.writeString(folder.resolve("rabbitmq.conf"), "listeners.tcp.1 = 127.0.0.1:" + port + "\n")
                                .toString()),
                Map.entry(
                        "RABBITMQ_ENABLED_PLUGINS_FILE",
                        Files.writeString(folder.resolve("plugins"), "[].\n").toString()),
                Map.entry("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", erlang),
                Map.entry("RABBITMQ_CTL_ERL_ARGS", erlang));
        portMapper = LoggedProcess.isolated(folder, environment, "epmd");
        server = LoggedProcess.isolated(folder, environment, "rabbitmq-server");
        importer = LoggedProcess.isolated(
                folder, environment, "rabbitmqctl", "import_definitions", folder + "/rabbitmq-definitions.json");
    }

    @Override
    String url() {
        return "amqp://guest:guest@127.0.0.1:" + port;
    }

    @Override
    List<LoggedProcess> processes() {
        return List.of(portMapper, server);
    }

    @Override
    void define() throws IOException {
        taken.clear();
        try {
            assertThat(importer.run()).contains("Successfully");
        } finally {
            importer.kill();
        }
    }

    @Override
    String copyOfEvents() throws Exception {
        try (var connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("billing.copy", true, false, false, Map.of("x-queue-type", "quorum"));
            channel.queueBind("billing.copy", "billing", "billing.event.#");
        }
        return "copy";
    }

    void unbindEvents() throws Exception {
        try (var connection = connect()) {
            connection.createChannel().queueUnbind("billing.events", "billing", "billing.event.#");
        }
    }

    @Override
    long count(String destination) throws Exception {
        try (var connection = connect()) {
            return connection.createChannel().messageCount("billing." + destination)
                    + taken.getOrDefault(destination, List.of()).size();
        }
    }

    @Override
    List<Received> read(String destination) throws Exception {
        List<Received> all = taken.computeIfAbsent(destination, first -> new ArrayList<>());
        try (var connection = connect()) {
            Channel channel = connection.createChannel();
            long left = channel.messageCount("billing." + destination);
            BlockingQueue<Delivery> queue = new LinkedBlockingQueue<>();
            channel.basicConsume("billing." + destination, false, (tag, message) -> queue.add(message), tag -> {});
            for (; left > 0; left--) {
                Delivery message = Objects.requireNonNull(queue.poll(30, TimeUnit.SECONDS));
                assertThat(message.getProperties().getDeliveryMode())
                        .as("persistent")
                        .isEqualTo(2);
                Map<String, String> headers = new HashMap<>();
                message.getProperties().getHeaders().forEach((name, value) -> headers.put(name, value.toString()));
                all.add(new Received(headers, new String(message.getBody(), UTF_8)));
                channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
            }
            channel.close();
        }
        return List.copyOf(all);
    }

    @Override
    void consume(Connection database) throws Exception {
        try (var connection = connect()) {
            Consumers.rabbitmq(connection.createChannel(), database);
        }
    }

    @Override
    com.rabbitmq.client.Connection connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(url());
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }
}
