package io.outboxcdc.router;

import io.outboxcdc.router.internal.link.LaterTransforms;
import io.outboxcdc.router.internal.smt.model.Masking;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class LaterTransformsTest {

    @ParameterizedTest
    @CsvSource({
        "'outbox, t', org.apache.kafka.connect.transforms.MaskField$Value, true, false, false",
        "'outbox, t', org.apache.kafka.connect.transforms.ReplaceField$Value, true, false, false",
        "'outbox, t', org.apache.kafka.connect.transforms.RegexRouter, false, false, true",
        "'outbox, t', org.apache.kafka.connect.transforms.Cast$Value, false, false, false",
        "'outbox, t', io.debezium.transforms.partitions.PartitionRouting, false, false, false",
        "'outbox, t', org.apache.kafka.connect.transforms.MaskField$Key, false, true, false",
        "'outbox, t', org.apache.kafka.connect.transforms.Cast$Key, false, false, false",
        "'outbox, t', com.example.Filter, true, true, true",
        "'t, outbox', com.example.Encrypt, false, false, false"
    })
    void anUnknownTransformAfterTheRouterMayDoAnything(
            String order, String type, boolean masks, boolean masksKey, boolean renames) {
        LaterTransforms later = new LaterTransforms(Map.of(
                "transforms",
                order,
                "transforms.outbox.type",
                OutboxRouter.class.getName(),
                "transforms.t.type",
                type));

        assertThat(later.masking()).isEqualTo(new Masking(masks, masksKey, Set.of()));
        assertThat(later.mayRename()).isEqualTo(renames);
    }
}
