package io.outboxcdc.boot;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

import java.util.Map;
import java.util.Optional;

/** One broker for each run of tests. A JVM of {@code .ci/rest} has several runs. */
final class Broker {

    private static Optional<EmbeddedKafkaKraftBroker> running = Optional.empty();

    private Broker() {}

    /** Creates the topics and returns the bootstrap servers. */
    static synchronized String with(String... topics) {
        EmbeddedKafkaKraftBroker broker = running.orElseGet(Broker::start);
        running = Optional.of(broker);
        broker.addTopics(topics);
        return broker.getBrokersAsString();
    }

    private static synchronized void stop() {
        running.ifPresent(EmbeddedKafkaKraftBroker::destroy);
        running = Optional.empty();
    }

    private static EmbeddedKafkaKraftBroker start() {
        var broker = new EmbeddedKafkaKraftBroker(1, 1);
        broker.brokerProperties(Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1",
                "log.cleaner.backoff.ms", "200",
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
            stop();
        }
    }
}
