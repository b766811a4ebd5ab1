package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RetainedHistory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Times the same three commands, each in a new JVM, as one outbox grows through {@code -Dincident.sizes}. All its events are newer
 * than the audit's last table scan, as at the end of the hour.
 */
@Tag("benchmark")
class IncidentCostBenchmarkIT extends RetainedHistory {

    private static final int RUNS = Integer.getInteger("incident.runs", 3);

    private final Map<String, List<Double>> seconds = new TreeMap<>();

    @Test
    void costOfASmallIncident() throws Exception {
        Map<String, Double> smallest = new HashMap<>();
        int retained = 0;
        for (int size : Pattern.compile(",")
                .splitAsStream(System.getProperty("incident.sizes", "200000,2000000"))
                .map(Integer::valueOf)
                .toList()) {
            System.out.printf(Locale.ROOT, "%tT loading up to %,d events%n", System.currentTimeMillis(), size);
            load(retained, size);
            retained = size;
            System.out.printf("%tT auditing%n", System.currentTimeMillis());
            audit(0);
            System.out.printf("%tT running the commands%n", System.currentTimeMillis());
            for (int run = 0; run < RUNS; run++) {
                incident();
            }
            // A recovery compares the window of a repair again, so the next load must not share it.
            audit(0);
            seconds.forEach((command, times) -> {
                Collections.sort(times);
                double median = times.get(RUNS / 2);
                System.out.printf(
                        Locale.ROOT,
                        "%,d retained, %s: %.1f s (%.1f-%.1f), ratio %.2f%n",
                        size,
                        command,
                        median,
                        times.get(0),
                        times.get(RUNS - 1),
                        median / smallest.computeIfAbsent(command, first -> median));
            });
            seconds.clear();
        }
        // The worst case: the audit has skipped a row, so the hour's records must be read.
        outbox.execute(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at) VALUES ('order', 'late', '{}', now() - interval '5 minutes')");
        audit(0);
        incident();
        System.out.printf(
                Locale.ROOT,
                "%,d retained, one of them backdated, slot: %.1f s%n",
                retained,
                seconds.get("slot").get(0));
    }

    private void incident() throws Exception {
        Instant start = Instant.now();
        dropSlot(NAME, NAME);
        List<UUID> lost = write(100);
        assertThat(time("slot", "recover", "--yes")).contains("Replayed 100 events");
        assertThat(time("find", lost.get(0).toString())).contains(TOPIC);
        assertThat(time("verify", "--since=" + start)).containsPattern("rows compared +100\\s");
    }

    private String time(String... command) throws Exception {
        long start = System.nanoTime();
        CommandResult run = Outboxctl.spawn(environment(), command).expect(0, SOON);
        seconds.computeIfAbsent(command[0], name -> new ArrayList<>()).add((System.nanoTime() - start) / 1e9);
        assertThat(run.output()).contains("checkpoint");
        return run.output();
    }
}
