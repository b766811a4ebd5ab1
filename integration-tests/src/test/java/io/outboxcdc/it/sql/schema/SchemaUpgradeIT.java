package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Upgrades from each release's scripts, without repeating their names or settings. */
@Tag("ci")
public class SchemaUpgradeIT extends EachPostgresVersion {

    private static final Map<String, String> SETTINGS = Map.of(
            "outbox.payload_type",
            "text",
            "outbox.allow_null_payload",
            "on",
            "outbox.max_record_bytes",
            "5000",
            "outbox.slot_name",
            "orders",
            "outbox.publication_name",
            "orders_pub",
            "outbox.table_free",
            "on",
            "outbox.message_prefix",
            "it's\\mine",
            "outbox.max_message_bytes",
            "2000",
            "outbox.polling",
            "on",
            "outbox.polling_notify",
            "off");

    /** Without what every upgrade adds: the triggers that record deletions, and a relay's numbering with its exemption. */
    private static final String EFFECTS = """
            SELECT substring(pg_get_constraintdef(oid) FROM 'CURRENT_USER = .outbox_relay.*(?:true|false)[)]') || convalidated
                FROM pg_constraint WHERE conname = 'outbox_event_legal'
            UNION ALL SELECT slot_name FROM pg_replication_slots
            UNION ALL SELECT r::text FROM pg_publication_rel r
            UNION ALL SELECT tgname FROM pg_trigger WHERE NOT tgisinternal AND tgname !~ '^outbox_(number_at_commit|on_.*)$'
            UNION ALL SELECT line FROM pg_proc, string_to_table(prosrc, chr(10)) AS line
                WHERE proname = 'outbox_emit' AND line ~ 'content[)] >|emit_message|2147483647'
            ORDER BY 1""";

    @ParameterizedTest
    @CsvSource({
        "0.1.0,command",
        "0.2.0,command",
        "0.3.0,command",
        "0.4.0,command",
        "0.5.0,command",
        "0.6.0,command",
        "0.7.0,command",
        "0.8.0,command",
        "0.9.0,command",
        "0.10.0,command",
        "0.11.0,command",
        "0.12.0,command",
        "0.1.0,scripts",
        "0.3.0,scripts",
        "0.4.0,scripts",
        "0.5.0,scripts",
        "0.6.0,scripts",
        "0.7.0,scripts",
        "0.8.0,scripts",
        "0.9.0,scripts",
        "0.10.0,scripts",
        "0.11.0,scripts",
        "0.12.0,scripts"
    })
    void anInstallationKeepsItsSettings(String release, String means) throws Exception {
        SqlScripts scripts =
                released(release).with("outbox.topic_prefix", "a.").with("outbox.publish_created_at", "on");
        for (Map.Entry<String, String> setting : SETTINGS.entrySet()) {
            scripts = scripts.with(setting.getKey(), setting.getValue());
        }
        database.install(scripts);
        List<String> effects = database.query(EFFECTS);
        CommandResult before = schema(database, "status").expect(3);
        assertThat(before.at("/outbox/version")).isEqualTo(release);
        assertThat(before.at("/inbox/status")).isEqualTo("outdated");

        for (int run = 0; run < 2; run++) {
            if (means.equals("command")) {
                schema(database, "apply").expect(0);
            } else {
                database.apply();
            }
        }

        assertThat(database.query(EFFECTS)).isEqualTo(effects);
        CommandResult after = schema(database, "status").expect(0);
        for (Map.Entry<String, String> setting : SETTINGS.entrySet()) {
            String key = "/settings/" + setting.getKey();
            assertThat(after.at(key)).isEqualTo(before.at(key)).isEqualTo(setting.getValue());
        }
    }

    @Test
    @Tag("smoke")
    void ownNamesAndShardsAreFoundInTheDatabase() throws Exception {
        PipelineNames names =
                new PipelineNames("my-shop", new TableName("public", "Order Events"), TableName.parse("seen"));
        database.install(released("0.3.0")
                .named(names)
                .with("outbox.shards", version.isAtLeast(15) ? "2" : "1")
                .with("outbox.slot_name", "other")
                .with("outbox.publication_name", "other")
                .with("outbox.partition_by", "day"));
        List<String> effects = database.query(EFFECTS);

        CommandResult upgrade = schema(database, "apply").expect(0);

        assertThat(upgrade.at("/settings/outbox.topic_prefix")).isEqualTo("my-shop.event.");
        assertThat(upgrade.at("/inbox/table")).isEqualTo("public.seen");
        assertThat(database.query(EFFECTS)).containsAll(effects).isSubsetOf(effects);
        schema(database, "apply", "--name=my-shop", "--table=typo").expect(1);
        schema(database, "apply", "--name=second").expect(0);
        assertThat(schema(database, "apply").expect(1).errors()).contains("my-shop", "second");
        schema(database, "status", "--name=my-shop").expect(0);
    }

    @Test
    void aBlockedUpgradeLetsWritersContinueAndCanBeResumed() throws Exception {
        database.install(released("0.1.0"));
        AtomicReference<String> progress = new AtomicReference<>("");
        try (Connection blocker = database.connect();
                ConstantWriters writers = ConstantWriters.start(database, 2, "10s")) {
            blocker.setAutoCommit(false);
            Sql.execute(blocker, "SELECT FROM outbox_slot");

            schema(database, "apply", "--wait=0s").expect(1);
            assertThat(schema(database, "status").expect(3).at("/outbox/status"))
                    .isEqualTo("outdated");
            CompletableFuture<CommandResult> rerun = CompletableFuture.supplyAsync(
                    () -> Outboxctl.run(
                            Map.of("JDBC_URL", database.url("postgres")),
                            progress::set,
                            "schema",
                            "apply",
                            "--output=json"),
                    Thread.ofPlatform()::start);
            await().atMost(Duration.ofMinutes(2)).until(() -> progress.get().contains("retrying"));
            writers.awaitProgress();
            assertThat(schema(database, "apply", "--wait=0s").expect(1).errors())
                    .doesNotContain("10_roles.sql");
            blocker.commit();

            rerun.join().expect(0);
            assertThat(writers.failures()).isEmpty();
        }
        schema(database, "status").expect(0);
        assertThat(database.query("SELECT id FROM outbox")).hasSize(database.insertsInSlot());
    }

    @ParameterizedTest
    @CsvSource({"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0", "0.12.0"})
    void olderScriptsOverANewerInstallationAreNoticed(String release) throws Exception {
        database.apply();

        // They stop at the guard, before they would register the slot a second time.
        assertThatThrownBy(() -> database.install(released(release))).hasMessageContaining("30_publication.sql");

        assertThat(schema(database, "status").expect(3).at("/outbox/status")).isEqualTo("incomplete");
        String advice = schema(database, "apply").expect(1).errors();
        database.run(advice.substring(advice.indexOf("DROP "), advice.lastIndexOf(';')));
        schema(database, "apply").expect(0);
        schema(database, "status").expect(0);
        assertThat(database.query("SELECT proname FROM pg_proc WHERE pronamespace = 'public'::regnamespace"))
                .isEmpty();
    }

    public static SqlScripts released(String release) throws IOException {
        String suffix = release.equals("0.1.0") ? "" : "-" + release;
        try (FileSystem zip = FileSystems.newFileSystem(Path.of("src/test/resources/released-sql" + suffix + ".zip"))) {
            return SqlScripts.inFolder(zip.getPath("sql"));
        }
    }
}
