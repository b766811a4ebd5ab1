package io.outboxcdc.it.inbox;

import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.client.inbox.InboxConsumerBuilder;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.client.inbox.RetryPolicy;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

import java.sql.SQLException;
import java.time.Duration;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A consumer on a topic of its own for each test. */
abstract class ConsumerFixture {

    static final Duration SOON = Duration.ofMinutes(3);
    static final RetryPolicy QUICK = RetryPolicy.forever().withDelays(Duration.ofMillis(50), Duration.ofMillis(200));

    @AutoClose
    static InboxStack stack;

    /** The topic of a test, and the name of its consumer. */
    String name;

    @SuppressWarnings("NullAway.Init") // before each test
    ConsumerFixture() {}

    @BeforeAll
    static void start() throws SQLException {
        stack = InboxStack.start();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        stack.createTopic(name, 3);
    }

    Running consume(MessageHandler handler, UnaryOperator<InboxConsumerBuilder> more) {
        return Running.start(stack, name, name, handler, builder -> more.apply(builder.retry(QUICK)));
    }

    /** With a pool of its own. */
    Running consume(DataSource pool, MessageHandler handler) {
        return consume(pool, handler, builder -> builder.retry(QUICK));
    }

    Running consume(DataSource pool, MessageHandler handler, UnaryOperator<InboxConsumerBuilder> more) {
        return new Running(more.apply(InboxConsumer.builder(name, pool, handler)
                        .kafka("bootstrap.servers", stack.bootstrapServers())
                        .topics(name))
                .build());
    }

    Running consume(MessageHandler handler) {
        return consume(handler, builder -> builder);
    }

    void send(int keys, int numbers) {
        for (int n = 1; n <= numbers; n++) {
            for (int key = 0; key < keys; key++) {
                stack.send(name, "k" + key, n);
            }
        }
        stack.flush();
    }

    void awaitEffects(long number) {
        await().atMost(SOON).untilAsserted(() -> assertThat(stack.effects(name)).isEqualTo(number));
    }

    void awaitNoLag() {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(stack.lag(name, name)).isZero());
    }
}
