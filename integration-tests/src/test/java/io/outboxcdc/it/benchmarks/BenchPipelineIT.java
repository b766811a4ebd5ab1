package io.outboxcdc.it.benchmarks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that every figure is measured. The values depend on the machine, so none is asserted. */
@Tag("full")
class BenchPipelineIT {

    @Test
    void aQuickRunMeasuresEveryContenderAndLeavesNothingRunning(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("pipeline.json");

        Outboxctl bench = Outboxctl.startScript(
                TestHome.path().resolve("integration-tests/bench/run"),
                Map.of(),
                "pipeline",
                "--quick",
                "--backlog",
                "1200",
                "--seconds",
                "1",
                "--rounds",
                "1",
                "--scenario",
                "drain-240b-x10,latency,memory,idle-1,writer,held",
                "--json",
                file.toString());
        bench.expect(0, Duration.ofMinutes(15));
        assertThat(bench.stillRunning()).isEmpty();

        Map<String, Set<String>> contenders = new HashMap<>();
        for (JsonNode result : new ObjectMapper().readTree(file.toFile()).get("results")) {
            assertThat(result.get("median").asDouble(-1))
                    .as(result.toString())
                    .isFinite()
                    .isNotNegative();
            contenders
                    .computeIfAbsent(result.get("figure").asText(), figure -> new HashSet<>())
                    .add(result.get("contender").asText());
        }
        Set<String> jvms = Set.of("ours", "stock-tuned", "stock-default", "relay");
        Set<String> all = Set.of("ours", "stock-tuned", "stock-default", "relay", "raw-slot");
        Set<String> connectors = Set.of("ours", "stock-tuned", "stock-default");
        for (String cost : Set.of(
                "transactions_per_second",
                "markers_per_second",
                "offset_records_per_second",
                "broker_cpu_percent",
                "broker_pauses",
                "broker_pause_ms",
                "worker_pauses",
                "worker_pause_ms")) {
            assertThat(contenders.remove(cost)).as(cost).isEqualTo(connectors);
        }
        assertThat(contenders.remove("broker_cpu_seconds_per_million")).containsAll(all);
        assertThat(contenders.remove("wal_sender_cpu_seconds_per_million")).containsAll(connectors);
        assertThat(contenders.remove("business_transactions_per_second"))
                .containsExactlyInAnyOrder("with_event", "without_event");
        assertThat(contenders)
                .isEqualTo(Map.of(
                        "events_per_second",
                        Set.of(
                                "ours",
                                "ours-lz4",
                                "stock-lz4",
                                "stock-eager",
                                "ours-dead-letter",
                                "stock-tuned",
                                "stock-default",
                                "relay",
                                "raw-slot"),
                        "p50_ms",
                        all,
                        "p99_ms",
                        all,
                        "written_per_second",
                        all,
                        "cpu_seconds_per_million",
                        Set.of(
                                "ours",
                                "ours-lz4",
                                "stock-lz4",
                                "stock-eager",
                                "ours-dead-letter",
                                "stock-tuned",
                                "stock-default",
                                "relay"),
                        "cpu_percent",
                        connectors,
                        "heap_mib",
                        Set.of("ours", "stock-tuned", "stock-default"),
                        "heap_before_mib",
                        Set.of("ours"),
                        "peak_heap_mib",
                        jvms,
                        "inserts_per_second",
                        Set.of("outbox", "bare_table")));
    }
}
