package io.outboxcdc.relay;

import io.outboxcdc.relay.config.ConfigurationReader;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.Program;
import org.apache.kafka.common.KafkaException;

import java.io.IOException;
import java.util.List;

/** Starts the relay from its configuration file. */
public final class Main {

    private Main() {}

    /** Takes a configuration file or connection flags, and runs until it is stopped. */
    public static void main(String[] arguments) throws InterruptedException {
        Program.run("polling-relay", arguments, List.of(Endpoint.JDBC_URL, Endpoint.KAFKA_BOOTSTRAP_SERVERS), file -> {
            try {
                PollingRelay relay = PollingRelay.start(ConfigurationReader.read(file));
                return new Program.Running(
                        "The relay is running; its metrics are at " + relay.url() + "metrics", relay::close);
            } catch (KafkaException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }
}
