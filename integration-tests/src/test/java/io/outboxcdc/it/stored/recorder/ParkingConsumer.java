package io.outboxcdc.it.stored.recorder;

import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.client.inbox.RetryPolicy;
import org.postgresql.ds.PGSimpleDataSource;

/** A consumer of the orders, whose handler fails for one key. */
final class ParkingConsumer {

    static final String FAILING_KEY = "parked";

    private ParkingConsumer() {}

    static InboxConsumer start(String jdbcUrl, String bootstrapServers) {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(jdbcUrl);
        InboxConsumer consumer = InboxConsumer.builder("billing", database, (connection, message) -> {
                    if (message.keyText().orElseThrow().equals(FAILING_KEY)) {
                        throw new IllegalStateException("No such account");
                    }
                })
                .topics("outbox.event.order")
                .kafka("bootstrap.servers", bootstrapServers)
                .retry(RetryPolicy.forever().parkAfter(1))
                .build();
        new Thread(consumer).start();
        return consumer;
    }
}
