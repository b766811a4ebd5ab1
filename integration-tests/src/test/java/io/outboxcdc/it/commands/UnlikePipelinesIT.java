package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/** Runs a {@link ToolTour} on each pipeline of {@code pipelines.yml}, a group at a time. Select some with {@code -Dpipelines=shop,dated}. */
@Tag("full")
class UnlikePipelinesIT extends OperatedPipeline {

    @TempDir
    private Path folder;

    /** The commands would warn about an unused slot, such as the stack's own. */
    @BeforeEach
    @AfterEach
    void freeTheSlots() throws SQLException {
        StackReset.removeConnectors(pipeline.stack().connect());
        outbox.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active");
    }

    @Test
    void ownNamesAndShards() throws Exception {
        assertToolsAgreeWithKafka("names");
    }

    @Test
    void partitionsPatternsAndOwnColumns() throws Exception {
        assertToolsAgreeWithKafka("tables");
    }

    @Test
    void eventsWithoutATable() throws Exception {
        assertToolsAgreeWithKafka("messages");
    }

    @Test
    void renamedTopics() throws Exception {
        assertToolsAgreeWithKafka("renames");
    }

    @Test
    void filtersAndPredicates() throws Exception {
        assertToolsAgreeWithKafka("filters");
    }

    @Test
    void droppedHeartbeatsAndProvidedNames() throws Exception {
        assertToolsAgreeWithKafka("heartbeats");
    }

    @Test
    void otherFormats() throws Exception {
        assertToolsAgreeWithKafka("formats");
    }

    @Test
    void debeziumsClassAndFailingOnABadRow() throws Exception {
        assertToolsAgreeWithKafka("classes");
    }

    private void assertToolsAgreeWithKafka(String group) throws Exception {
        String selected = System.getProperty("pipelines", ".*").replace(',', '|');
        List<ToolTour> tours = PipelineCase.group(group).stream()
                .filter(spec -> spec.name().matches(selected))
                .map(spec -> new ToolTour(new InstalledCase(spec, pipeline.stack(), folder.resolve(spec.name()))))
                .toList();
        assumeFalse(tours.isEmpty(), "not selected");
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            assertAll(threads.invokeAll(tours).stream()
                    .<Executable>map(tour -> () -> tour.get().assertAll()));
        } finally {
            threads.shutdownNow();
        }
    }
}
