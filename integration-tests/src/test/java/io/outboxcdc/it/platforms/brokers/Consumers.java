package io.outboxcdc.it.platforms.brokers;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import io.nats.client.ConsumerContext;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.outboxcdc.client.inbox.Inbox;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The consumers that the manual shows. Each needs a database connection without auto-commit. */
final class Consumers {

    private Consumers() {}

    static void rabbitmq(Channel channel, Connection database) throws Exception {
        BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
        channel.basicQos(100);
        channel.basicConsume("billing.events", false, (tag, message) -> received.add(message), tag -> channel.abort());
        while (channel.isOpen()) {
            Delivery message = received.poll(1, TimeUnit.SECONDS);
            if (message != null) {
                String id = String.valueOf(message.getProperties().getHeaders().get("id"));
                if (Inbox.of("shipping").claim(database, id)) {
                    apply(database, message.getBody());
                }
                database.commit();
                channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
            }
        }
    }

    static void nats(io.nats.client.Connection nats, Connection database) throws Exception {
        ConsumerConfiguration settings = ConsumerConfiguration.builder()
                .durable("shipping")
                .maxAckPending(1) // keeps the order after a redelivery
                .ackWait(Duration.ofSeconds(5))
                .build();
        ConsumerContext consumer = nats.getStreamContext("billing-events").createOrUpdateConsumer(settings);
        while (true) {
            Message message = consumer.next(Duration.ofSeconds(1));
            if (message != null) {
                if (Inbox.of("shipping").claim(database, message.getHeaders().getFirst("id"))) {
                    apply(database, message.getData());
                }
                database.commit();
                message.ack();
            }
        }
    }

    private static void apply(Connection database, byte[] payload) throws SQLException {
        try (PreparedStatement insert = database.prepareStatement("INSERT INTO effect (payload) VALUES (?)")) {
            insert.setString(1, new String(payload, UTF_8));
            insert.executeUpdate();
        }
    }
}
