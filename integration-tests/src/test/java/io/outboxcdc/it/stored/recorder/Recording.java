package io.outboxcdc.it.stored.recorder;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;

/** The programs of the checkout that is recorded, and the folder that receives what they have stored. */
public record Recording(Path home, Path folder) {

    public static final ObjectMapper JSON = new ObjectMapper();

    public static Recording ofThisCheckout() {
        return new Recording(TestHome.path(), Path.of("src/test/resources/stored", TestHome.projectVersion()));
    }

    public Path file(String name) throws IOException {
        Path file = folder.resolve(name).toAbsolutePath();
        Files.createDirectories(file.getParent());
        return file;
    }

    public void save(String name, Object json) throws IOException {
        Files.writeString(file(name), JSON.writerWithDefaultPrettyPrinter().writeValueAsString(json) + "\n");
    }

    public Outboxctl start(Map<String, String> environment, String line) throws IOException {
        return Outboxctl.startScript(home.resolve("outboxctl"), environment, line.split(" "));
    }

    public void run(Map<String, String> environment, String line) throws Exception {
        start(environment, line).expect(0, SOON);
    }

    /** The definitions are large and differ little between releases, so only they are compressed. */
    public void dump(PostgresAddress database, String name) throws Exception {
        Shell.run("mkdir -p '%1$s'; cd '%1$s'\n".formatted(file(name)) + """
                pg_dumpall --roles-only --no-role-passwords >roles.sql
                pg_dump --section=pre-data | gzip -9n >pre-data.sql.gz
                # A relay's name has its host.
                pg_dump --section=data --column-inserts --rows-per-insert=100 | sed "s/@$(hostname) /@localhost /" >data.sql
                pg_dump --section=post-data | gzip -9n >post-data.sql.gz""", libpq(database));
    }

    static Map<String, String> libpq(PostgresAddress database) {
        return Map.of(
                "PGHOST", database.host(),
                "PGPORT", String.valueOf(database.port()),
                "PGDATABASE", database.database(),
                "PGUSER", database.user(),
                "PGPASSWORD", database.password());
    }
}
