package io.outboxcdc.router;

import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.util.Map;

import static io.outboxcdc.router.OutboxRow.aRow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** With {@code on.invalid.event} unset, under a connector class that cannot hold an aggregate. */
class InvalidEventDefaultTest {

    @Test
    void aValidRowIsPublishedAndAnInvalidOneFailsTheTaskWithBothChoices() {
        try (OutboxRouter<SourceRecord> router = new OutboxRouter<>()) {
            router.configure(Map.of());

            assertThat(router.apply(aRow().record())).isNotNull();
            assertThatThrownBy(() -> router.apply(
                            aRow().with("aggregate_type", "not a topic").record()))
                    .hasMessageStartingWith("EVENT_INVALID: TOPIC_ILLEGAL:")
                    .hasMessageContainingAll("OutboxConnector", "outboxctl holds install", "dead-letter");
        }
    }

    @Test
    void anInvalidLogicalMessageBecomesADeadLetter() {
        try (OutboxRouter<SourceRecord> router = new OutboxRouter<>()) {
            router.configure(Map.of("message.prefix", "outbox"));

            assertThat(router.apply(OutboxMessage.of("not JSON")))
                    .extracting(SourceRecord::topic)
                    .isEqualTo("outbox.dead-letter");
        }
    }
}
