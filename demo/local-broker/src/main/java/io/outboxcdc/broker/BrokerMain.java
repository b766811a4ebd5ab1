package io.outboxcdc.broker;

import kafka.Kafka;
import kafka.tools.StorageTool;

/**
 * Formats the broker's storage unless that has been done, then runs the broker. One JVM does both, since a second
 * one for Kafka's storage tool would cost a second of start time.
 */
public final class BrokerMain {

    /**
     * Transaction version 1 is safe with Debezium's own connector class too
     * ({@code docs/internals/design-choices.md#kafka-transactions}). The integration tests select Kafka's default, 2.
     */
    private static final String TRANSACTIONS =
            "transaction.version=" + System.getenv().getOrDefault("LOCAL_BROKER_TRANSACTION_VERSION", "1");

    private BrokerMain() {}

    /**
     * Runs until the process is told to end.
     *
     * @param args the broker's properties file, the cluster id
     */
    public static void main(String[] args) {
        String properties = args[0];
        String clusterId = args[1];

        int exitCode = StorageTool.execute(
                new String[] {
                    "format",
                    "--config",
                    properties,
                    "--cluster-id",
                    clusterId,
                    "--ignore-formatted",
                    "--feature",
                    TRANSACTIONS
                },
                System.out);
        if (exitCode != 0) {
            System.exit(exitCode);
        }
        Kafka.main(new String[] {properties});
    }
}
