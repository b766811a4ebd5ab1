package io.outboxcdc.boot;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

import java.util.Map;

/** One broker for the whole JVM. */
final class Broker {

    private static final EmbeddedKafkaKraftBroker BROKER = start();

    private Broker() {}

    /** Creates the topics and returns the bootstrap servers. */
    static String with(String... topics) {
        BROKER.addTopics(topics);
        return BROKER.getBrokersAsString();
    }

    private static EmbeddedKafkaKraftBroker start() {
        var broker = new EmbeddedKafkaKraftBroker(1, 1);
        broker.brokerProperties(Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1",
                "group.initial.rebalance.delay.ms", "0"));
        broker.setAdminTimeout(120);
        broker.afterPropertiesSet();
        return broker;
    }

    /** Stops the broker after the last test. A shutdown hook would race with the one that deletes its files. */
    static final class Shutdown implements BeforeAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).put(Broker.class, new Resource());
        }
    }

    @SuppressWarnings("deprecation") // The JUnit of Boot 3.5 does not close an AutoCloseable.
    private static final class Resource implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            BROKER.destroy();
        }
    }
}
