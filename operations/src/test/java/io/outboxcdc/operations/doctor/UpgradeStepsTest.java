package io.outboxcdc.operations.doctor;

import io.outboxcdc.pipeline.Problem;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

/** Each changed default is named only for a connector that it would affect, and the advised setting ends its finding. */
class UpgradeStepsTest {

    private static final String MESSAGES = "message.prefix.include.list";
    private static final String CONVERSION = "event.converting.failure.handling.mode";

    private final Set<String> topics = new HashSet<>(Set.of("outbox.event.order", "outbox.dead-letter"));
    private final Map<String, String> settings = new HashMap<>(Map.of(
            "connector.class", "io.outboxcdc.router.OutboxConnector",
            "topic.prefix", "outbox",
            "transforms", "outbox",
            "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter"));

    @Test
    void anUnsetConversionModeIsNamedUntilItIsChosen() {
        assertThat(codes()).containsExactly(CONVERSION);

        settings.put(CONVERSION, "warn");
        assertThat(codes()).isEmpty();
    }

    @Test
    void unlistedPrefixesAreNamedOnlyIfMessagesMayBePublished() {
        assertThat(codes()).doesNotContain(MESSAGES);
        assertThat(new UpgradeSteps(settings).ofSettings(Optional.empty()))
                .extracting(Problem::code)
                .contains(MESSAGES);

        topics.add("outbox.message");
        assertThat(codes()).contains(MESSAGES);

        settings.put(MESSAGES, "audit");
        assertThat(codes()).doesNotContain(MESSAGES);
    }

    @Test
    void aTransformIsNamedOnlyIfItMayMaskADeadLetter() {
        settings.put("transforms", "outbox,later");
        settings.put("transforms.later.type", "org.apache.kafka.connect.transforms.InsertHeader");
        assertThat(codes()).doesNotContain("dead.letter.unmasked");

        settings.put("transforms.later.type", "org.apache.kafka.connect.transforms.MaskField$Value");
        assertThat(codes()).contains("dead.letter.unmasked");

        settings.put("transforms.outbox.on.invalid.event", "fail");
        assertThat(codes()).doesNotContain("dead.letter.unmasked");
    }

    @Test
    void manyEventTopicsAreNamedUntilTheirLimitIsSet() {
        IntStream.range(0, 90).forEach(number -> topics.add("billing.invoice" + number));
        assertThat(codes()).doesNotContain("route.topic.max.count");

        IntStream.range(0, 90).forEach(number -> topics.add("outbox.event.type" + number));
        assertThat(codes()).contains("route.topic.max.count");

        settings.put("transforms.outbox.route.topic.max.count", "500");
        assertThat(codes()).doesNotContain("route.topic.max.count");
    }

    @Test
    void debeziumsClassKeepsItsDefaults() {
        settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        topics.add("outbox.message");

        assertThat(codes()).isEmpty();
    }

    private List<String> codes() {
        return new UpgradeSteps(settings)
                .ofSettings(Optional.of(topics)).stream().map(Problem::code).toList();
    }
}
