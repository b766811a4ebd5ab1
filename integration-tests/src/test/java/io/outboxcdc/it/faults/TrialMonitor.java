package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The slot monitor beside the pipeline of a trial. */
final class TrialMonitor {

    private TrialMonitor() {}

    /** The monitor's way to a worker, for a trial that plays its part. */
    static ConnectReader reader(URI worker) {
        return new ConnectReader(
                new ConnectTarget(
                        "stack",
                        worker,
                        Optional.empty(),
                        Optional.empty(),
                        Set.of(OutboxPipeline.CONNECTOR),
                        Map.of(),
                        List.of()),
                Duration.ofSeconds(10));
    }

    /** The JSON that it has of its slots and connectors. */
    static String status(SlotMonitor monitor) throws IOException {
        return TestMonitors.page(monitor.url(), "/api/status");
    }

    /** It calls the database {@code shop} and the Connect cluster {@code main}; {@code more} are further lines of its file. */
    static SlotMonitor start(Path folder, PostgresAddress database, URI worker, String... more) throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                "sample.interval=500ms",
                "databases=shop",
                "database.shop.jdbc.url=" + TestStacks.jdbcUrl(database),
                "database.shop.slots=outbox",
                "database.shop.slot.outbox.connector=main/outbox",
                "connect.clusters=main",
                "connect.main.url=" + worker));
        lines.addAll(List.of(more));
        return TestMonitors.start(folder, Map.of("PASSWORD", database.password()), lines);
    }
}
