package io.outboxcdc.client.outbox;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class JacksonJsonTest {

    /** For example, an {@code Instant} in a payload needs Jackson's time module. */
    @Test
    void modulesOnTheClassPathAreUsed() throws Exception {
        assertThat(new JacksonJson().write(Map.of("at", Instant.EPOCH))).isEqualTo("{\"at\":\"1970-01-01T00:00:00Z\"}");
    }
}
