package io.outboxcdc.it.platforms.brokers;

import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;

/** The files, tables and offset that the last release wrote for Debezium Server work with the current router. */
@Tag("full")
@RequiresProgram(value = "rabbitmq-server", installedInCi = false)
@EnabledIfSystemProperty(named = ServerPipeline.HOME, matches = ".+", disabledReason = "Missing: Debezium Server.")
class ServerUpgradeIT {

    private static final String EVERY_THIRD_INVALID =
            "CASE WHEN n % 3 = 0 THEN jsonb_build_object(repeat('x', 300), 'x') END";

    @Test
    void theEngineResumesAtTheReleasesOffset(@TempDir Path folder) throws Exception {
        try (ServerPipeline pipeline =
                new ServerPipeline(folder, new RabbitBroker(folder), "-XX:TieredStopAtLevel=1")) {
            pipeline.install(ReleasedBuild.V0_12_0.home());
            pipeline.configure(file -> file + "\ndebezium.source.transforms.outbox.on.invalid.event=dead-letter\n");
            pipeline.write(1, 3, EVERY_THIRD_INVALID);
            pipeline.deliver();

            pipeline.write(4, 6, EVERY_THIRD_INVALID);
            pipeline.deliver();

            pipeline.killEngine();
            pipeline.write(7, 9, EVERY_THIRD_INVALID);
            pipeline.outboxctl(0, "schema apply");
            pipeline.configure(
                    file -> file.replace("\"Shop\".outbox_server_offset", "\"outbox_cdc_Shop\".outbox_server_offset"));
            pipeline.useRouter(TestHome.path());
            pipeline.deliver();

            assertThat(pipeline.broker.read("events"))
                    .extracting(TestBroker.Received::body)
                    .containsExactly("1", "2", "4", "5", "7", "8");
            assertThat(pipeline.broker.count("dead-letter")).isEqualTo(3);
            assertThat(pipeline.sql("SELECT o.payload FROM outbox o JOIN outbox_kept_row ON event_id = o.id::text"))
                    .containsExactlyInAnyOrder("3", "6", "9");
            assertThat(pipeline.sql("SELECT owes_events FROM outbox_slot")).containsExactly("f");
        }
    }
}
