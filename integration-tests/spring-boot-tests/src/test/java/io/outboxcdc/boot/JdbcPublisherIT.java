package io.outboxcdc.boot;

import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.spring.PayloadMapper;
import io.outboxcdc.spring.test.WrittenEvent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@SpringBootTest(properties = {Application.WITHOUT_JPA, "outbox.name=billing", "outbox.table=billing.events"})
@Tag("basic")
class JdbcPublisherIT extends PublisherContract {

    @Test
    @Transactional
    void writesABatchInOrderToTheConfiguredTable(@Autowired JdbcTemplate jdbc) {
        OutboxEvent event = OutboxEvent.of("parcel", "batch").withPayloadText("{}");

        List<UUID> ids = outbox.publishAll(List.of(event, event, event));

        assertThat(transaction.getTransactionManager()).isInstanceOf(DataSourceTransactionManager.class);
        assertThat(events.all()).extracting(WrittenEvent::id).isEqualTo(ids);
        assertThat(jdbc.queryForList("SELECT id FROM billing.events", UUID.class))
                .containsAll(ids);
    }

    record Invoice(
            String customerName,
            BigDecimal total,
            Instant sentAt,
            @Nullable String note) {}

    @Test
    void aSingleJacksonWritesExactlyTheseBytes(@Autowired PayloadMapper mapper) throws Exception {
        assertThat(mapper.write(new Invoice("Zoë", new BigDecimal("12.30"), Instant.EPOCH, null)))
                .isEqualTo(
                        "{\"customer_name\":\"Zoë\",\"total\":12.30,\"sent_at\":\"1970-01-01T00:00:00Z\",\"note\":null}");
    }

    @Test
    void aNestedRollbackDiscardsOnlyItsOwnEvent() {
        TransactionTemplate nested = new TransactionTemplate(transaction.getTransactionManager());
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

        transaction.executeWithoutResult(outer -> {
            nested.executeWithoutResult(inner -> {
                application.publishEvent(new Account.Renamed(1, "discarded"));
                inner.setRollbackOnly();
            });
            application.publishEvent(new Account.Renamed(2, "kept"));
        });

        events.assertOne("Renamed").hasAggregate("account", 2).hasPayload("{id: 2, name: 'kept'}");
    }

    @Test
    @Transactional
    void assertionsFailOnAnyDifference() {
        outbox.publish(OutboxEvent.of("parcel", "1")
                .withEventType("Sent")
                .withPayload(Map.of("a", 1, "b", 2))
                .withHeader("tenant", 7));

        var sent = events.assertOne("Sent").hasHeader("tenant", 7).hasPayloadContaining("{a: 1}");

        assertThat(List.<Runnable>of(
                        events::assertNone,
                        () -> events.assertOne("Lost"),
                        () -> sent.hasAggregate("parcel", 2),
                        () -> sent.hasAggregate("order", 1),
                        () -> sent.hasHeader("tenant", 8),
                        () -> sent.hasPayload("{a: 1}"),
                        () -> sent.hasPayloadContaining("{a: 2}")))
                .allSatisfy(assertion -> assertThatThrownBy(assertion::run).isInstanceOf(AssertionError.class));
    }
}
