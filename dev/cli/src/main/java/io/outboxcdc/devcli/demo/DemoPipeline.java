package io.outboxcdc.devcli.demo;

import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.CommonClientConfigs;

import java.time.Duration;
import java.util.Properties;
import java.util.function.Consumer;

/**
 * Where a demo writes and reads.
 *
 * @param kafka properties of Kafka clients, the servers among them
 * @param shared whether others use it too: then it has events that are not the demo's, and parts that somebody restarts
 * @param told hears what a person should know while the demo goes on
 */
public record DemoPipeline(PostgresAddress database, Properties kafka, boolean shared, Consumer<String> told) {

    /** Longer than any restart; Failsafe wants an end. */
    private static final Duration WITHOUT_END = Duration.ofDays(36_500);

    /** One that was started for this demo, and ends with it. */
    public static DemoPipeline own(LocalStack stack, Consumer<String> told) {
        Properties kafka = new Properties();
        kafka.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, stack.bootstrapServers());
        return new DemoPipeline(stack.postgres(), kafka, false, told);
    }

    /** One that runs already. */
    public static DemoPipeline running(PostgresAddress database, Properties kafka, Consumer<String> told) {
        return new DemoPipeline(database, kafka, true, told);
    }

    /** @param exit whether the demo has to end by itself */
    Outages outages(boolean exit) {
        return shared ? new Outages(exit ? DeliveryWatch.PATIENCE : WITHOUT_END, told) : Outages.FATAL;
    }
}
