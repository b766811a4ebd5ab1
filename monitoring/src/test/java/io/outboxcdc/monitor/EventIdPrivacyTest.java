package io.outboxcdc.monitor;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.Backlog;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.monitor.incident.Incidents;
import io.outboxcdc.monitor.incident.SlotDependencies;
import io.outboxcdc.monitor.inspect.Inspection;
import io.outboxcdc.monitor.serve.Histories;
import io.outboxcdc.monitor.serve.Pages;
import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** A request without the token gets counts, codes and steps, but no event id. */
class EventIdPrivacyTest {

    private static final String TOKEN = "0123456789abcdef";
    private static final String FAILURE = "RECORD_REFUSED: private-4; run outboxctl restart with hunter2";

    private final AlertEngine engine = new AlertEngine(new AlertEngine.Settings(
            Duration.ofMinutes(1),
            AlertRule.names().stream().collect(Collectors.toMap(name -> name, name -> Duration.ZERO)),
            Set.of()));

    @ParameterizedTest
    @ValueSource(strings = {"/api/status", "/api/detail", "/api/detail/24h"})
    void onlyTheTokenShowsTheIdsOfTheAuditAndOfAFailedTask(String path) throws Exception {
        View view = view(audited(healthy().inactive().taskFailure(FAILURE)));

        assertThat(get(view, path, TOKEN, ""))
                .contains("3 events", "slot recover", "RECORD_REFUSED")
                .doesNotContain("private");
        assertThat(get(view, path, TOKEN, TOKEN)).contains("private-3", "private-4");
        assertThat(get(view, path, "", "").replace("\"token_configured\":false", "\"token_configured\":true"))
                .as("a monitor that has no token")
                .isEqualTo(get(view, path, TOKEN, ""));
    }

    @Test
    void theAuditsAlertsKeepTheirCounts() throws Exception {
        assertThat(new ObjectMapper()
                        .readTree(get(view(audited(healthy())), "/api/detail", TOKEN, ""))
                        .path("alerts")
                        .toString())
                .contains("3 events", "3 duplicated events", "slot recover")
                .doesNotContain("private");
    }

    @Test
    void anAlertThatOutlivesItsSampleHidesItsIds() throws Exception {
        view(audited(healthy().inactive().taskFailure(FAILURE)));

        assertHiddenWhileUnreadable();
    }

    @Test
    void anAlertFromTheStateFileHidesItsIds() throws Exception {
        view(audited(healthy().inactive().taskFailure(FAILURE)));
        ObjectMapper json = new ObjectMapper().findAndRegisterModules();
        engine.restore(
                List.of(json.readValue(json.writeValueAsBytes(engine.save()), AlertEngine.Track[].class)),
                Duration.ZERO);

        assertHiddenWhileUnreadable();
    }

    private void assertHiddenWhileUnreadable() throws Exception {
        View view = view(TestSamples.unreadable());

        assertThat(get(view, "/api/detail", TOKEN, TOKEN)).contains("private-3", "private-4");
        assertThat(get(view, "/api/detail", TOKEN, ""))
                .contains("OutboxEventsMissing")
                .doesNotContain("private");
    }

    private static HealthSample audited(SampleBuilder state) {
        AuditFacts.Events events = new AuditFacts.Events(3, List.of("private-1", "x). Run \"private-2", "private-3"));
        return TestSamples.of(
                state.audit(new AuditFacts(Optional.empty(), "", events, events, AuditFacts.Unverified.NONE)));
    }

    private View view(HealthSample sample) {
        List<Measurement> measured = TestSamples.measure(sample);
        AlertDetails details = new AlertDetails(Set.of("hunter2"), Duration.ZERO, Map.of(), Map.of());
        List<Alert> alerts = engine.evaluate(NOW, measured, details.of(sample, measured, Map.of()));
        Backlog backlog =
                new Backlog(Optional.empty(), Reading.known(0L), Reading.known(HeldCount.NONE), Duration.ZERO);
        return View.NONE
                .after(
                        sample,
                        measured,
                        alerts,
                        HealthReport.of(sample, Map.of("shop/outbox", backlog), List.of()),
                        new Histories(Map.of()))
                .with(Map.of(), Incidents.after(List.of(), alerts, SlotDependencies.of(sample), NOW), List.of());
    }

    private static String get(View view, String path, String configured, String sent) throws Exception {
        Map<String, String> file = Map.of(
                "http.token", configured,
                "databases", "shop",
                "database.shop.slots", "none",
                "database.shop.jdbc.url", "jdbc:postgresql://127.0.0.1/shop");
        try (Inspection site = new Inspection(
                ConfigurationReader.read(ConfigurationFile.of("test", file, Map.of()), AlertRule.names()),
                new Pages(() -> view, () -> NOW, Instant.EPOCH, Duration.ofMinutes(5), !configured.isEmpty()))) {
            return site.at(new Request(path, Map.of(), null, sent)).body();
        }
    }
}
