package io.outboxcdc.relay;

import io.outboxcdc.relay.config.ConfigurationReader;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.Launcher;
import io.outboxcdc.service.Program;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** Starts the relay from its configuration file. */
@Command(name = "polling-relay")
public final class Main implements Program {

    private Main() {}

    /** Takes a configuration file or connection flags, and runs until it is stopped. */
    public static void main(String[] arguments) {
        Launcher.launch(new Main(), arguments);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.JDBC_URL, Endpoint.KAFKA_BOOTSTRAP_SERVERS);
    }

    @Override
    public int run(ConfigurationFile file)
            throws ConfigurationException, IOException, SQLException, InterruptedException {
        try {
            PollingRelay relay = PollingRelay.start(ConfigurationReader.read(file));
            return Launcher.serve("The relay is running; its metrics are at " + relay.url() + "metrics", relay::close);
        } catch (KafkaException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
