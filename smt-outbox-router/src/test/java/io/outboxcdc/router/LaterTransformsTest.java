package io.outboxcdc.router;

import io.outboxcdc.router.internal.link.LaterTransforms;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class LaterTransformsTest {

    @ParameterizedTest
    @CsvSource({
        "'outbox, t', org.apache.kafka.connect.transforms.MaskField$Value, true, false",
        "'outbox, t', org.apache.kafka.connect.transforms.ReplaceField$Value, true, false",
        "'outbox, t', org.apache.kafka.connect.transforms.RegexRouter, false, true",
        "'outbox, t', org.apache.kafka.connect.transforms.Cast$Value, false, false",
        "'outbox, t', io.debezium.transforms.partitions.PartitionRouting, false, false",
        "'outbox, t', com.example.Filter, true, true",
        "'t, outbox', com.example.Encrypt, false, false"
    })
    void anUnknownTransformAfterTheRouterMayDoAnything(String order, String type, boolean masks, boolean renames) {
        LaterTransforms later = new LaterTransforms(Map.of(
                "transforms",
                order,
                "transforms.outbox.type",
                OutboxRouter.class.getName(),
                "transforms.t.type",
                type));

        assertThat(later.mayMask()).isEqualTo(masks);
        assertThat(later.mayRename()).isEqualTo(renames);
    }
}
