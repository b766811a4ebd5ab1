package io.outboxcdc.client.inbox;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class EscapedTextTest {

    @ParameterizedTest
    @ValueSource(
            strings = {"", "content-type", "gr\u00f6\u00dfe", "\ud83d\ude00 $1", "a\0b", "C:\\u20ac\\", "\\\\u005c"})
    void asciiEscapingRoundTrips(String text) {
        String escaped = EscapedText.escape(text);

        assertThat(escaped).matches("[\\x01-\\x7f]*");
        assertThat(EscapedText.unescape(escaped)).isEqualTo(text);
    }
}
