package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.SlotStatus.Measures;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.OutboxFacts.Partition;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.service.Answer;
import io.outboxcdc.service.Request;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class PagesTest {

    private static final Pattern LINK = Pattern.compile("<a href=\"([^\"#]+)");

    /** The liveness probe must get a hung monitor restarted. */
    @Test
    void aMonitorThatTakesNoSampleIsNotAlive() throws IOException {
        Instant start = Instant.EPOCH.plusSeconds(1000);
        AtomicReference<Instant> now = new AtomicReference<>(start);
        Pages pages = new Pages(() -> View.NONE, now::get, start, Duration.ofMinutes(5), false);

        assertThat(pages.at(new Request("/health/live", Map.of(), null, "")).status())
                .isEqualTo(200);

        now.updateAndGet(time -> time.plusSeconds(300));
        assertThat(pages.at(new Request("/health/live", Map.of(), null, "")))
                .extracting(Answer::status, Answer::body)
                .containsExactly(503, "no sample was taken for 5 min\n");
    }

    @Test
    void everyAlertHasItsSectionInTheRunbookThatTheMonitorShows() throws IOException {
        Answer runbook = pages().at(new Request("/" + Manual.RUNBOOK, Map.of(), null, ""));

        assertThat(runbook.status()).isEqualTo(200);
        assertThat(AlertRule.values())
                .allSatisfy(rule -> assertThat(runbook.body()).contains("id=\"" + rule.anchor() + "\""));
    }

    /** The operator may have no checkout with the scripts that the runbook names. */
    @Test
    void everyLinkThatStartsAtTheRunbookLeadsToSomethingThatTheMonitorShows() throws IOException {
        Set<URI> seen = new HashSet<>();
        Deque<URI> next = new ArrayDeque<>(List.of(URI.create("/" + Manual.RUNBOOK)));
        while (!next.isEmpty()) {
            URI page = next.remove();
            if (!seen.add(page)) {
                continue;
            }
            Answer answer = pages().at(new Request(page.toString(), Map.of(), null, ""));
            assertThat(answer.status()).as(page.toString()).isEqualTo(200);
            LINK.matcher(answer.body())
                    .results()
                    .map(found -> page.resolve(found.group(1)))
                    // The status page needs a sample.
                    .filter(target -> !target.isAbsolute() && !target.getPath().equals("/"))
                    .forEach(next::add);
        }

        assertThat(seen)
                .contains(URI.create("/sql/"), URI.create("/sql/70_inbox.sql"))
                .contains(URI.create("/connector-configs/connect-worker.properties"));
    }

    @Test
    void theStatusOfAPartitionedOutboxHasTheBoundsOfItsPartitions() throws IOException {
        String bounds = "FOR VALUES FROM ('2026-03-01') TO ('2026-03-02')";

        assertThat(body("/api/status", healthy().partitions(new Partition("outbox_20260301", bounds))))
                .contains("\"partitions\":[{\"name\":\"outbox_20260301\",\"bounds\":\"" + bounds + "\"}]");
    }

    @Test
    void otherWalHoldersAreShownWhenTheyRetainMoreThanUsual() throws IOException {
        long segment = 16L << 20;

        assertThat(body("/api/detail", healthy().retained(100 * segment).standbyHolds(3 * segment)))
                .contains("\"other_wal_holders\":[]");
        assertThat(body("/api/detail", healthy().retained(100 * segment).standbyHolds(64 * segment)))
                .contains("\"other_wal_holders\":[\"physical slot berlin (1.0 GB, inactive)\"]");
    }

    @Test
    void nothingElseOfTheJarIsShown() throws IOException {
        for (String path : List.of(
                "/docs/decisions/", "/docs/../index.html", "/docs/how-to/../../../Pages.class", "/docs/no.md")) {
            assertThat(pages().at(new Request(path, Map.of(), null, "")).status())
                    .as(path)
                    .isEqualTo(404);
        }
    }

    private static String body(String path, SampleBuilder builder) throws IOException {
        Observation sample = builder.build();
        DatabaseStatus database = new DatabaseStatus(
                "shop", sample.server(), sample.server().value(), OptionalDouble.empty(), List.of(), Map.of());
        SlotStatus slot = new SlotStatus(new StateFinding(SlotState.OK, "", ""), NOW, sample, Measures.NONE);
        HealthSample healthSample = new HealthSample(NOW, Duration.ZERO, List.of(database), List.of(slot), List.of());
        View view = View.NONE.after(healthSample, List.of(), List.of(), HealthReport.NONE, Histories.NONE);
        return new Pages(() -> view, Instant::now, NOW, Duration.ofMinutes(5), false)
                .at(new Request(path, Map.of(), null, ""))
                .body();
    }

    private static Pages pages() {
        return new Pages(() -> View.NONE, Instant::now, Instant.EPOCH, Duration.ofMinutes(5), false);
    }
}
