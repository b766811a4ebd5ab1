package io.outboxcdc.demo.run;

import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.CommonClientConfigs;

import java.time.Duration;
import java.util.Properties;
import java.util.function.Consumer;

/**
 * Where a demo writes and reads.
 *
 * @param shared whether the pipeline has other users, and so unrelated events and restarts
 * @param told receives notices for the user
 */
public record DemoPipeline(PostgresAddress database, Properties kafka, boolean shared, Consumer<String> told) {

    /** Longer than any restart; Failsafe requires a limit. */
    private static final Duration WITHOUT_END = Duration.ofDays(36_500);

    /** A pipeline that was started for this demo, and stops with it. */
    public static DemoPipeline own(LocalStack stack, Consumer<String> told) {
        Properties kafka = new Properties();
        kafka.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, stack.bootstrapServers());
        return new DemoPipeline(stack.postgres(), kafka, false, told);
    }

    /** A pipeline that is already running. */
    public static DemoPipeline running(PostgresAddress database, Properties kafka, Consumer<String> told) {
        return new DemoPipeline(database, kafka, true, told);
    }

    /** @param exit whether the demo has to end by itself */
    OutagePolicy outages(boolean exit) {
        return shared ? new OutagePolicy(exit ? DeliveryWatch.PATIENCE : WITHOUT_END, told) : OutagePolicy.FATAL;
    }
}
