package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.platforms.MySqlServer.Flavor;
import io.outboxcdc.stack.JvmProfile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import static io.outboxcdc.it.platforms.MySqlPipeline.EVENTS;
import static io.outboxcdc.it.platforms.MySqlPipeline.LETTERS;
import static io.outboxcdc.it.platforms.MySqlPipeline.insert;
import static org.assertj.core.api.Assertions.assertThat;

/** The table, offset and schema history of the last release work with the current router and Debezium. */
@Tag("full")
@RequiresProgram({"mariadbd", "mariadb"})
class MySqlUpgradeIT {

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theConnectorResumesAtTheReleasesOffset(Flavor flavor, @TempDir Path folder) throws Exception {
        assertResumes(
                flavor, ReleasedBuild.V0_12_0.home(), "3.8.0.Final", System.getProperty("debezium.version"), folder);
    }

    private static void assertResumes(
            Flavor flavor, Path buildBefore, String debeziumBefore, String debeziumAfter, Path folder)
            throws Exception {
        try (MySqlPipeline pipeline = new MySqlPipeline(flavor, folder)) {
            pipeline.use(buildBefore, debeziumBefore);
            pipeline.start(JvmProfile.QUICK_START);
            pipeline.server.sql(insert(0, 50));
            pipeline.deploy();
            pipeline.awaitIds(EVENTS, 50);
            pipeline.server.sql(insert(50, 150));
            pipeline.awaitIds(EVENTS, 149);
            pipeline.stack().connectProcess().stop();
            // A new snapshot would miss the deleted rows, and duplicate the delivered ones.
            pipeline.server.sql(insert(150, 250) + "DELETE FROM outbox WHERE id LIKE '16_';");

            pipeline.use(TestHome.path(), debeziumAfter);
            pipeline.applyScript();
            pipeline.stack().connectProcess().start();
            pipeline.awaitIds(EVENTS, 248);
            pipeline.server.sql(insert(250, 300));

            assertThat(ids(pipeline, EVENTS, 297))
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 300)
                            .filter(id -> !MySqlPipeline.isInvalid(id))
                            .boxed()
                            .toList());
            assertThat(ids(pipeline, LETTERS, 3)).containsExactly(99, 199, 299);
            assertThat(pipeline.server.sql("SHOW TRIGGERS")).contains("outbox_replace_inserts", "outbox_check_update");
        }
    }

    @Test
    void theGuardRunsOnTheOldestDebezium(@TempDir Path folder) throws Exception {
        assertResumes(Flavor.MYSQL, TestHome.path(), "3.3.2.Final", "3.3.2.Final", folder);
    }

    private static List<Integer> ids(MySqlPipeline pipeline, String topic, int count) {
        return pipeline.awaitIds(topic, count).stream()
                .map(message -> Integer.valueOf(message.id()))
                .toList();
    }
}
