package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class RecordTextTest {

    private static final String ROW = "{\"payload\":\"" + "x".repeat(86) + "\"}";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "c801",
                "02c801",
                "0000000007c801",
                "000000000702c801",
                "000000000000000007c801",
                "00000000000000000702c801"
            })
    void readsAnAvroStringWithEachFraming(String prefix) {
        HexFormat hex = HexFormat.of();

        assertThat(RecordText.of(hex.parseHex(prefix + hex.formatHex(ROW.getBytes(UTF_8)))))
                .isEqualTo(ROW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0", "ü", "\n12345", "0123456789012345678901234", "{\"schemaId\":1,\"payload\":{}}"})
    void leavesOtherTextUnchanged(String text) {
        assertThat(RecordText.of(text.getBytes(UTF_8))).isEqualTo(text);
    }

    @Test
    void readsApicuriosJsonEnvelope() {
        assertThat(RecordText.unwrap("{\"schemaId\":1,\"payload\":\"{}\"}")).isEqualTo("{}");
    }

    @Test
    void aKeyThatLooksLikeTextIsAvroOnlyIfAHeaderSaysSo() {
        String id = new UUID(1, 2).toString();
        ConsumerRecord<byte[], String> record = new ConsumerRecord<>("t", 0, 0, ("H" + id).getBytes(UTF_8), "");
        assertThat(RecordText.key(record)).isEqualTo("H" + id);

        record.headers().add("apicurio.key.encoding", "BINARY".getBytes(UTF_8));

        assertThat(RecordText.key(record)).isEqualTo(id);
    }
}
