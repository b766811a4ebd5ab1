package io.outboxcdc.it.platforms.brokers;

import io.nats.client.ErrorListener;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.outboxcdc.it.ReservedPorts;

import java.io.IOException;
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
final class NatsBroker implements TestBroker {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final int port = ReservedPorts.next();
    private final Path folder;
    private final Daemon server;

    NatsBroker(Path folder) {
        this.folder = folder;
        server = new Daemon(folder, Map.of(), "nats-server", "-js", "-sd", ".", "-a", "127.0.0.1", "-p", "" + port);
    }

    @Override
    public String name() {
        return "nats";
    }

    @Override
    public String url() {
        return "nats://127.0.0.1:" + port;
    }

    @Override
    public void start() throws IOException {
        server.start();
        server.await(() -> {
            connect().close();
            return true;
        });
    }

    @Override
    public void kill() {
        server.kill();
    }

    @Override
    public void define() throws Exception {
        try (var nats = connect()) {
            for (String stream : List.of("events", "dead-letter", "heartbeat")) {
                byte[] settings = Files.readAllBytes(folder.resolve("nats-" + stream + ".json"));
                Message reply = nats.request("$JS.API.STREAM.CREATE.billing-" + stream, settings, TIMEOUT);
                assertThat(new String(reply.getData(), UTF_8)).doesNotContain("error");
            }
        }
    }

    @Override
    public String copyOfEvents() {
        return "events";
    }

    @Override
    public long count(String destination) throws Exception {
        try (var nats = connect()) {
            return nats.jetStreamManagement()
                    .getStreamInfo("billing-" + destination)
                    .getStreamState()
                    .getMsgCount();
        }
    }

    @Override
    public List<Received> read(String destination) throws Exception {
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
    public void consume(Connection database) throws Exception {
        try (var nats = connect()) {
            Consumers.nats(nats, database);
        }
    }

    private io.nats.client.Connection connect() throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server(url())
                .noReconnect()
                .connectionTimeout(TIMEOUT)
                .errorListener(new ErrorListener() {})
                .build());
    }
}
