package io.outboxcdc.delivery.topic;

import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Reads header values, such as the event id, that another header converter has written. */
class HeaderTextTest {

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '\'',
            value = {"OrderPlaced, OrderPlaced", "'\"OrderPlaced\"', OrderPlaced", "'\"', '\"'"})
    void theQuotesOfConnectsJsonConverterAreLeftOut(String written, String read) {
        RecordHeaders headers = new RecordHeaders();
        headers.add("eventType", written.getBytes(UTF_8));

        assertThat(HeaderText.of(headers, "eventType")).contains(read);
    }
}
