package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** PostgreSQL takes a real connector for a synchronous standby, and the commands recognize it by its application name. */
@Tag("full")
class SynchronousConnectorIT extends OnSharedPipeline {

    private static final String SETTING = "synchronous_standby_names";

    @Test
    void deployRefusesBeforehandAndDoctorAndStatusNameTheCause(@TempDir Path folder) throws Exception {
        outbox.execute("""
                ALTER ROLE outbox_monitor PASSWORD 'monitor';
                CREATE TABLE public.orders (LIKE public.outbox);
                CREATE PUBLICATION orders FOR TABLE public.orders WITH (publish = 'insert')
                """);
        outbox.execute("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')");
        String file = Files.writeString(
                        folder.resolve("connector.json"),
                        ConnectorVariant.named("orders").json())
                .toString();
        try {
            set("*");
            assertThat(run("deploy", file).expect(1).text()).contains("[" + SETTING + "]");
            assertThat(outbox.slotIsRead("orders")).isFalse();

            set("");
            run("deploy", file).expect(0);
            set("*");
            await().atMost(SOON)
                    .until(() ->
                            outbox.number("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'") > 0);

            assertThat(run("doctor").expect(3).text())
                    .containsPattern("ERROR \\[" + SETTING + "].* connector of slot orders");
            assertThat(run("status").expect(3).text()).contains("OutboxCommitsDelayed", SETTING);
        } finally {
            outbox.execute("ALTER SYSTEM RESET " + SETTING);
            outbox.execute("SELECT pg_reload_conf()");
        }
    }

    private static void set(String standbys) throws Exception {
        outbox.execute("ALTER SYSTEM SET " + SETTING + " = '" + standbys + "'");
        outbox.execute("SELECT pg_reload_conf()");
        await().atMost(SOON).until(() -> outbox.text("SHOW " + SETTING).equals(standbys));
    }

    private static CommandResult run(String... command) {
        Stream<String> addresses = Stream.of(
                "--connector=orders",
                "--connect-url=" + pipeline.stack().connectUrl(),
                "--jdbc-url=" + TestStacks.jdbcUrl(pipeline.stack().postgres()) + "?user=outbox_monitor",
                "--bootstrap-servers=" + pipeline.stack().bootstrapServers());
        return Outboxctl.run(
                Map.of("PGPASSWORD", "monitor"),
                Stream.concat(Stream.of(command), addresses).toArray(String[]::new));
    }
}
