package io.outboxcdc.it.platforms.brokers;

import io.nats.client.ErrorListener;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.ReservedPorts;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A NATS server with JetStream. */
final class NatsBroker extends TestBroker {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final int monitorPort = ReservedPorts.next();
    private final LoggedProcess server;

    NatsBroker(Path folder) {
        super("nats", folder);
        server = LoggedProcess.isolated(
                folder,
                Map.of(),
                "nats-server",
                "-c",
                "local.conf",
                "-a",
                "127.0.0.1",
                "-p",
                "" + port,
                "-m",
                "" + monitorPort);
    }

    @Override
    String url() {
        return "nats://127.0.0.1:" + port;
    }

    @Override
    List<LoggedProcess> processes() {
        return List.of(server);
    }

    @Override
    void start() throws IOException {
        Files.writeString(
                folder.resolve("local.conf"),
                Files.readString(folder.resolve("nats-server.conf")).replace("/var/lib", folder.toString()));
        super.start();
    }

    /** The settings in effect, as JSON. */
    String settings() throws IOException {
        try (var page =
                URI.create("http://127.0.0.1:" + monitorPort + "/jsz").toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    @Override
    void define() throws Exception {
        try (var nats = connect()) {
            for (String stream : List.of("events", "dead-letter", "heartbeat")) {
                byte[] settings = Files.readAllBytes(folder.resolve("nats-" + stream + ".json"));
                Message reply = nats.request("$JS.API.STREAM.CREATE.billing-" + stream, settings, TIMEOUT);
                assertThat(new String(reply.getData(), UTF_8)).doesNotContain("error");
            }
        }
    }

    @Override
    String copyOfEvents() {
        return "events";
    }

    @Override
    long count(String destination) throws Exception {
        try (var nats = connect()) {
            return nats.jetStreamManagement()
                    .getStreamInfo("billing-" + destination)
                    .getStreamState()
                    .getMsgCount();
        }
    }

    @Override
    List<Received> read(String destination) throws Exception {
        List<Received> all = new ArrayList<>();
        try (var nats = connect()) {
            JetStreamSubscription stream = nats.jetStream()
                    .subscribe(
                            null,
                            PushSubscribeOptions.builder().stream("billing-" + destination)
                                    .ordered(true)
                                    .build());
            for (long left = count(destination); left > 0; left--) {
                Message message = stream.nextMessage(TIMEOUT);
                Map<String, String> headers = new HashMap<>();
                message.getHeaders().forEach((name, values) -> headers.put(name, String.join(",", values)));
                all.add(new Received(headers, new String(message.getData(), UTF_8)));
            }
        }
        return all;
    }

    @Override
    void consume(Connection database) throws Exception {
        try (var nats = connect()) {
            Consumers.nats(nats, database);
        }
    }

    @Override
    io.nats.client.Connection connect() throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server(url())
                .noReconnect()
                .connectionTimeout(TIMEOUT)
                .errorListener(new ErrorListener() {})
                .build());
    }
}
