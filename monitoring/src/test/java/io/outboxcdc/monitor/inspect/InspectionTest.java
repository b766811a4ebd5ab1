package io.outboxcdc.monitor.inspect;

import io.outboxcdc.admin.internal.state.AuditFacts;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.state.SampleBuilder;
import io.outboxcdc.health.internal.verdict.AuditStage;
import io.outboxcdc.health.internal.verdict.HealthReport;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.monitor.serve.Histories;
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
import java.util.Optional;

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

    @ParameterizedTest
    @ValueSource(strings = {"/api/status", "/api/detail", "/api/detail/24h"})
    void withATokenConfiguredTheStatusShowsOthersOnlyCounts(String path) throws Exception {
        ExpectedSlot slot = SampleBuilder.healthy().build().expected();
        AuditFacts.Events events = new AuditFacts.Events(3, List.of("private-1", "x). Run \"private-2", "private-3"));
        AuditFacts audit = new AuditFacts(Optional.empty(), "", events, events, AuditFacts.Unverified.NONE);
        Map<String, ConnectorFacts> connectors = Map.of(
                "outbox",
                SampleBuilder.healthy()
                        .taskFailure("RECORD_REFUSED: event private-4")
                        .build()
                        .connectorFacts()
                        .orElseThrow());
        HealthSample healthSample = new HealthSample(
                Instant.EPOCH,
                Duration.ZERO,
                List.of(),
                List.of(),
                List.of(new HealthSample.ClusterStatus(
                        "main",
                        Reading.known(connectors),
                        connectors,
                        List.of("outbox"),
                        Optional.empty(),
                        List.of())));
        Alert duplicated = new Alert(
                AlertRule.EVENTS_DUPLICATED,
                Map.of("database", "shop"),
                AuditStage.duplicated(audit),
                "",
                Instant.EPOCH,
                Optional.empty());
        View view = View.NONE.after(
                healthSample,
                List.of(),
                List.of(duplicated),
                new HealthReport(Map.of(slot.key(), List.of(AuditStage.of(audit, slot))), List.of()),
                new Histories(Map.of()));

        try (Inspection without = site("", view);
                Inspection with = site(TOKEN, view)) {
            assertThat(with.at(path, null).body())
                    .contains("3 events", "slot recover", "RECORD_REFUSED")
                    .doesNotContain("private");
            assertThat(with.at(new Request(path, Map.of(), null, TOKEN)).body())
                    .contains("private-3", "private-4")
                    .isEqualTo(without.at(path, null)
                            .body()
                            .replace("\"token_configured\":false", "\"token_configured\":true"));
            if (path.startsWith("/api/detail")) {
                assertThat(without.at(path, null).body()).contains("\"token_configured\":false");
            }
        }
    }

    private static int status(Inspection site, String route, String token) throws IOException {
        return site.at(new Request("/api/pipeline/" + route, Map.of("pipeline", "shop", "id", "7"), null, token))
                .status();
    }

    private static Inspection site(String token) throws ConfigurationException {
        return site(token, View.NONE);
    }

    private static Inspection site(String token, View view) throws ConfigurationException {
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
                new Pages(() -> view, Instant::now, Instant.EPOCH, Duration.ofMinutes(5), !token.isEmpty()));
    }
}
