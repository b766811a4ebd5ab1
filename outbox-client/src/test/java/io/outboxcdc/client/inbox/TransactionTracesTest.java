package io.outboxcdc.client.inbox;

import io.outboxcdc.client.internal.MessageTrace;
import io.outboxcdc.client.internal.TracedMessage;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class TransactionTracesTest {

    private final List<String> steps = new ArrayList<>();

    /** A tracer whose every step after the start throws. */
    private final class Handler implements MessageHandler, MessageTrace.Source {
        @Override
        public void handle(Connection connection, InboxMessage message) {}

        @Override
        public MessageTrace begin(TracedMessage message) {
            steps.add("begin " + message.id());
            return new MessageTrace() {
                @Override
                public void fail(Throwable failure) {
                    step("fail " + message.id());
                }

                @Override
                public void close() {
                    step("leave " + message.id());
                }

                @Override
                public void end() {
                    step("end " + message.id());
                }
            };
        }

        private void step(String name) {
            steps.add(name);
            throw new IllegalStateException(name);
        }
    }

    @Test
    void allSpansOfABatchShowItsFailureAndEndWithItEvenIfTheTracerThrows() {
        try (TransactionTraces traces = new TransactionTraces(new Handler())) {
            traces.begin(message("a"));
            traces.begin(message("b"));
            traces.fail(new Exception());
        }

        assertThat(steps)
                .containsExactly("begin a", "leave a", "begin b", "fail a", "fail b", "leave b", "end a", "end b");
    }

    private static InboxMessage message(String id) {
        return new InboxMessage(id, "orders", 0, 0, Instant.EPOCH, null, null, List.of());
    }
}
