package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.sql.schema.SchemaCommands.leftovers;
import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;

/** {@code schema apply --secrets-dir} generates passwords, and replaces neither a file nor a password. */
@Tag("full")
class SecretFilesIT extends EachPostgresVersion {

    private static final String HASHES = "SELECT rolpassword FROM pg_authid WHERE rolpassword IS NOT NULL ORDER BY 1";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    @Test
    void theFilesArePrivateAndASecondRunKeepsThem() throws Exception {
        CommandResult first = apply("postgres", "a", Map.of()).expect(0);
        Path monitor = folder.resolve("a/outbox-monitor.properties");
        String password = workersPassword("a");
        String settings = Files.readString(monitor);

        assertThat(database.query(HASHES)).hasSize(4);
        assertThat(first.everything() + settings).doesNotContain(password);
        for (Path file : List.of(monitor, folder.resolve("a/database.password"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }

        // This is refused unless the files have the roles' passwords.
        apply("postgres", "a", Map.of()).expect(0);
        assertThat(monitor).hasContent(settings);
        assertThat(workersPassword("a")).isEqualTo(password);
    }

    @Test
    void aPasswordChangesOnlyOnRequest() throws Exception {
        apply("postgres", "a", Map.of()).expect(0);
        List<String> hashes = database.query(HASHES);

        assertThat(apply("postgres", "b", Map.of()).expect(1).errors()).contains("--replace-passwords");
        apply("postgres", "a", Map.of("OUTBOX_DB_PASSWORD", "other"), "--replace-passwords")
                .expect(1);
        assertThat(database.query(HASHES)).isEqualTo(hashes);
        assertThat(folder.resolve("b")).doesNotExist();

        apply("postgres", "b", Map.of(), "--replace-passwords").expect(0);
        apply("postgres", "b", Map.of()).expect(0);
        apply("postgres", "a", Map.of()).expect(1);
    }

    @Test
    void anInstallerWhoCannotReadPasswordsGeneratesNoneForAnExistingLogin() throws Exception {
        database.run(
                "CREATE ROLE admin LOGIN CREATEROLE REPLICATION",
                "GRANT pg_monitor TO admin WITH ADMIN OPTION",
                "CREATE ROLE outbox_cdc LOGIN REPLICATION PASSWORD 'in use'",
                "GRANT outbox_cdc TO admin WITH ADMIN OPTION",
                "ALTER DATABASE " + database.name() + " OWNER TO admin");

        assertThat(apply("admin", "a", Map.of()).expect(1).errors()).contains("outbox_cdc", "--replace-passwords");
    }

    @Test
    void anExportedPasswordIsUsed() throws Exception {
        Map<String, String> exported = Map.of("OUTBOX_DB_PASSWORD", " new \\ pass#wörd=$1");

        apply("postgres", "a", exported).expect(0);

        assertThat(workersPassword("a")).isEqualTo(exported.get("OUTBOX_DB_PASSWORD"));
        apply("postgres", "a", Map.of()).expect(0);
    }

    @Test
    void aDryRunOrAnUnwritableFolderChangesNothing() throws Exception {
        apply("postgres", "a", Map.of(), "--dry-run").expect(0);
        assertThat(folder).isEmptyDirectory();

        Files.createFile(folder.resolve("a"));
        apply("postgres", "a", Map.of()).expect(1);
        assertThat(leftovers(database)).isEmpty();
    }

    private String workersPassword(String name) throws IOException {
        try (FileConfigProvider provider = new FileConfigProvider()) {
            provider.configure(Map.of());
            return provider.get(folder.resolve(name + "/database.password").toString())
                    .data()
                    .getOrDefault("password", "");
        }
    }

    private CommandResult apply(String user, String name, Map<String, String> variables, String... options) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("JDBC_URL", database.url(user));
        return schema(
                environment,
                ("apply --secrets-dir=" + folder.resolve(name) + " " + String.join(" ", options)).split(" "));
    }
}
