package io.outboxcdc.admin.check;

import io.outboxcdc.admin.kafka.KafkaCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class KafkaChecksTest {

    private int metadata = 29;
    private Set<String> names = Set.of();

    @ParameterizedTest
    @CsvSource({"29, 0", "30, 1", "33, 1", "34, 0"})
    void warnsOfBrokersThatCanLoseATransactionMarker(int level, int warnings) {
        metadata = level;

        assertThat(findings()).hasSize(warnings).noneMatch(Finding::blocksDeployment);
    }

    @Test
    void allowedTopicsCollideWithEachOtherAndWithExistingOnes() {
        assertThat(findings(".route.topic.allow.list=line.item,line_item")).hasSize(1);

        names = Set.of("outbox.event.line_item", "shop.order");
        assertThat(findings(".route.topic.allow.list=order, line.item"))
                .singleElement()
                .asString()
                .contains("[route.topic.allow.list]", "outbox.event.line.item", "outbox.event.line_item");
        assertThat(findings(".route.topic.allow.list=order, line_item")).isEmpty();
        assertThat(findings(".route.topic.allow.list=order", ".route.topic.replacement=shop_${routedByValue}"))
                .hasSize(1);
    }

    private List<Finding> findings(String... changes) {
        KafkaCluster kafka = new KafkaCluster(metadata, names);
        return Checks.run(Shipped.with(changes), new Facts("outbox", List.of(), Optional.empty(), Optional.of(kafka)));
    }
}
