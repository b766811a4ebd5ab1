package io.outboxcdc.router.internal.binlog;

import com.fasterxml.jackson.databind.JsonNode;
import io.debezium.jdbc.JdbcConfiguration;
import io.debezium.jdbc.JdbcConnection;
import io.debezium.relational.TableId;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.platforms.MySqlPipeline;
import io.outboxcdc.it.platforms.MySqlServer;
import io.outboxcdc.it.stored.StoredRelease;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** A release's MariaDB outbox is upgraded by the current script, and its offset tells the guard which rows are unread. */
@Tag("ci")
@RequiresProgram({"mariadbd", "mariadb"})
class StoredBinlogIT {

    static final List<StoredRelease> RELEASES = StoredRelease.having("mysql");

    private static final String ROWS = "SELECT * FROM outbox ORDER BY seq";
    private static final String DEFINITION = """
            SHOW CREATE TABLE outbox;
            SELECT trigger_name, action_timing, event_manipulation, action_statement FROM information_schema.triggers
            WHERE trigger_schema = DATABASE() ORDER BY 1""";

    @ParameterizedTest
    @FieldSource("RELEASES")
    void theTableIsUpgradedAndTheRowsAfterTheOffsetAreUnread(StoredRelease release, @TempDir Path folder)
            throws Exception {
        try (MySqlServer server = new MySqlServer(MySqlServer.Flavor.MARIADB, folder)) {
            server.start();
            server.sql("mysql", "CREATE DATABASE `" + MySqlServer.DATABASE + "`; CREATE DATABASE fresh");
            server.sql("fresh", MySqlPipeline.script());
            server.sql(Files.readString(release.file("mysql/database.sql")));
            String rows = server.sql(ROWS);

            server.sql(MySqlPipeline.script());

            assertThat(server.sql(ROWS)).isEqualTo(rows).hasLineCount(5);
            assertThat(server.sql(DEFINITION).replaceAll(" AUTO_INCREMENT=\\d+", ""))
                    .isEqualTo(server.sql("fresh", DEFINITION).replaceAll(" AUTO_INCREMENT=\\d+", ""));
            assertUnreadRows(release.json("mysql/offsets.json"), server);
        }
    }

    private static void assertUnreadRows(JsonNode facts, MySqlServer server) throws Exception {
        Map<String, Object> offset = StoredRelease.offset(facts.required("offsets"), "outbox");
        BinlogOffset end = BinlogOffset.of(
                facts.required("binlogFile").asText(),
                facts.required("binlogEnd").asText());
        assertThat(BinlogOffset.of(offset).file()).isEqualTo(end.file());
        assertThat(BinlogOffset.of(offset).position()).isBetween(1L, end.position());

        String url = "jdbc:mariadb://127.0.0.1:" + server.port + "/?user=root&sslMode=disable";
        try (JdbcConnection jdbc =
                new JdbcConnection(JdbcConfiguration.empty(), config -> DriverManager.getConnection(url), "`", "`")) {
            UnreadRows unread = UnreadRows.after(offset, new TableId(MySqlServer.DATABASE, null, "outbox"), jdbc);
            assertThat(unread.lowest()).hasValue(Long.parseLong(server.sql("SELECT seq FROM outbox WHERE id = '3'")));
        }
    }
}
