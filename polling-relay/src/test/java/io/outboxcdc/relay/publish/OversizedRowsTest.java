package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.change.ColumnType;
import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class OversizedRowsTest {

    private static final String PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    private final OversizedRows rows = new OversizedRows(
            "public.outbox",
            List.of(new OutboxColumn("payload", ColumnType.JSON), new OutboxColumn("headers", ColumnType.JSON)),
            SettingsReader.read(Map.of("table.field.event.headers", "headers")),
            "aggregate_id");

    @Test
    void theDeadLetterOfAnUnfetchedPayloadKeepsAValidTrace() {
        assertThat(traceparentOf("{\"traceparent\": \"" + PARENT + "\"}")).isEqualTo(PARENT);
        assertThat(traceparentOf("{\"traceparent\": \"00-0\"}")).isNull();
        assertThat(traceparentOf("[]")).isNull();
        assertThat(traceparentOf(null)).isNull();
    }

    private @Nullable String traceparentOf(@Nullable String headers) {
        EventRow row = new EventRow(
                1,
                "a",
                new AggregateKey("order", "7"),
                0,
                Instant.EPOCH,
                Arrays.asList(null, headers),
                Map.of("payload", 9_000_000L));
        Header header = rows.deadLetter(row, Instant.EPOCH).headers().lastHeader("traceparent");
        return header == null ? null : new String(header.value(), UTF_8);
    }
}
