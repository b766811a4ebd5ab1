package io.outboxcdc.service;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class ValuesTest {
    private static final Instant NOW = Instant.parse("2026-01-06T08:00:00Z");

    @ParameterizedTest
    @ValueSource(strings = {"90m", "90min", " 90 Minutes ", "1h30m", "1h 30m", "1.5h", "PT1H30M", "5400s", "5400000ms"})
    void durations(String text) {
        assertThat(Values.duration(text)).hasMinutes(90);
    }

    @ParameterizedTest
    @CsvSource({
        "90,no unit",
        "1M,months",
        "1h30,not a duration",
        "-1h,not a duration",
        "PT-1H,not a duration",
        "P1M,not a duration",
        "'1,5h',not a duration",
        "'',not a duration",
        "999999999999999d,too long"
    })
    void invalidDurationsNameTheCause(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Values.duration(text))
                .withMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "16MiB,16777216",
        "16 mb,16777216",
        "100Gi,107374182400",
        "1.5GB,1610612736",
        "1k,1024",
        "512B,512",
        "0,0"
    })
    void sizes(String text, long bytes) {
        assertThat(Values.size(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"64,no unit", "999999999999TB,too large", "-1MB,not a size"})
    void invalidSizesNameTheCause(String text, String cause) {
        assertThatIllegalArgumentException().isThrownBy(() -> Values.size(text)).withMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({"on,true", "' True ',true", "yes,true", "OFF,false", "false,false", "0,false"})
    void booleans(String text, boolean value) {
        assertThat(Values.bool(text)).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-05T08:00:00Z",
                "2026-01-05 08:00:00+00",
                "2026-01-05 13:30:00.000 +0530",
                "2026-01-05T03:00-05:00",
                "2026-01-05 08:00:00 UTC",
                "24h",
                "1 day ago"
            })
    void times(String text) {
        assertThat(Values.instant(text, NOW)).isEqualTo("2026-01-05T08:00:00Z");
    }

    @Test
    void aDateIsMidnightUtc() {
        assertThat(Values.instant("2026-01-05", NOW)).isEqualTo("2026-01-05T00:00:00Z");
    }

    @ParameterizedTest
    @CsvSource({"2026-01-05 08:00:00,no time zone", "01/02/2026,not a time", "2026-02-30,not a time"})
    void invalidTimesNameTheCause(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Values.instant(text, NOW))
                .withMessageContaining(cause);
    }
}
