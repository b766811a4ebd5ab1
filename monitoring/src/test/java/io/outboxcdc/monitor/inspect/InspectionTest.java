package io.outboxcdc.monitor.inspect;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.monitor.serve.Pages;
import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class InspectionTest {
    private static final String TOKEN = "0123456789abcdef";

    @ParameterizedTest
    @ValueSource(strings = {"letters", "holds", "findings", "event"})
    void idsNeedTheConfiguredToken(String route) throws Exception {
        try (Inspection without = site("");
                Inspection with = site(TOKEN)) {
            assertThat(status(without, route, "")).isEqualTo(403);
            assertThat(status(with, route, "")).isEqualTo(401);
            assertThat(status(with, route, TOKEN + "0")).isEqualTo(401);
            assertThat(with.at(new Request("/api/detail", Map.of(), null, "")).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void lookupsAreLimitedInRateAndThoseWithoutATokenDoNotCount() throws Exception {
        try (Inspection site = site(TOKEN)) {
            List<Integer> answers = new ArrayList<>();
            for (int i = 0; i < 13; i++) {
                status(site, "event", "");
                answers.add(status(site, "event", TOKEN));
            }

            // This monitor has no Kafka settings, so a lookup fails without contacting a server.
            assertThat(answers.subList(0, 12)).containsOnly(502);
            assertThat(answers).endsWith(429);
        }
    }

    @Test
    void aShortTokenIsRefusedWithoutBeingQuoted() {
        assertThatThrownBy(() -> site("hunter2"))
                .hasMessageContaining("http.token")
                .hasMessageNotContaining("hunter2");
    }

    private static int status(Inspection site, String route, String token) throws IOException {
        return site.at(new Request("/api/pipeline/" + route, Map.of("pipeline", "shop", "id", "7"), null, token))
                .status();
    }

    private static Inspection site(String token) throws ConfigurationException {
        Map<String, String> file = Map.of(
                "http.token",
                token,
                "databases",
                "shop",
                "database.shop.slots",
                "none",
                "database.shop.jdbc.url",
                "jdbc:postgresql://127.0.0.1/shop");
        return new Inspection(
                ConfigurationReader.read(ConfigurationFile.of("test", file, Map.of()), AlertRule.names()),
                new Pages(() -> View.NONE, Instant::now, Instant.EPOCH, Duration.ofMinutes(5), !token.isEmpty()));
    }
}
