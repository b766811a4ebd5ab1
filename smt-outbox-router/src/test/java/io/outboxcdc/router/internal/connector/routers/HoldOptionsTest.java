package io.outboxcdc.router.internal.connector.routers;

import io.outboxcdc.router.OutboxRouter;
import io.outboxcdc.router.internal.connector.ConnectorSettings;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class HoldOptionsTest {

    private final Map<String, String> config = new HashMap<>(Map.of(
            "heartbeat.interval.ms", "1000",
            "transforms", " r , later",
            "transforms.r.type", OutboxRouter.class.getName(),
            "transforms.r.on.invalid.event", " Hold "));

    @Test
    void laterTransformsAreAccepted() {
        assertThat(new HoldOptions(config).router().orElseThrow().maxHeldAggregates())
                .isEqualTo(100_000);
    }

    @ParameterizedTest
    @CsvSource({"false, true, false", "true, false, true"})
    void aTopicPredicateSelectsTheRoutersInput(String negate, boolean outbox, boolean other) {
        config.put("transforms.r.predicate", "isOutbox");
        config.put("transforms.r.negate", negate);
        config.put("predicates.isOutbox.type", "org.apache.kafka.connect.transforms.predicates.TopicNameMatches");
        config.put("predicates.isOutbox.pattern", "shop.*Outbox");

        assertThat(new HoldOptions(config).router()).isPresent();
        assertThat(Stream.of("shop.public.Outbox", "shop.public.Outbox2")
                        .map(topic -> new SourceRecord(Map.of(), Map.of(), topic, null, ""))
                        .map(new HoldOptions(config).routerInput().orElseThrow()::test))
                .containsExactly(outbox, other);
        assertThat(new HoldOptions(ConnectorSettings.of(config), false).problems())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '=',
            value = {
                "transforms=earlier,r",
                "transforms.later.type=OutboxRouter",
                "transforms.r.predicate=p",
                "transforms.r.message.prefix=outbox",
                "heartbeat.interval.ms=0",
                "errors.tolerance=ALL",
                "transaction.boundary=interval",
                "snapshot.mode=initial_only"
            })
    void anUnsafeSettingIsRefusedOnlyWithHold(String setting, String value) {
        config.put(setting, value);
        assertThatThrownBy(new HoldOptions(config)::router).hasMessageStartingWith("HOLD_UNSUPPORTED:");

        config.remove("transforms.r.on.invalid.event");
        assertThat(new HoldOptions(config).router()).isEmpty();
    }

    @Test
    void underAnotherTaskTheRouterFailsAtTheFirstHeartbeat() {
        try (OutboxRouter<SourceRecord> router = new OutboxRouter<>()) {
            router.configure(Map.of("on.invalid.event", "hold"));

            assertThatThrownBy(() -> router.apply(new SourceRecord(Map.of(), Map.of(), "heartbeat", null, "")))
                    .hasMessageStartingWith("HOLD_UNSUPPORTED:");
        }
    }
}
