package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.PostgresVersion;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs {@code pg_upgrade}, which the embedded servers lack, from full installations of both versions. */
record PgUpgrade(Path oldPrograms, Path newPrograms) {

    private static final String PROGRAMS = System.getProperty("postgres.programs", "/usr/lib/postgresql/%s/bin");

    /** PostgreSQL refuses to run as root. The embedded servers use a user namespace too. */
    private static final String SCRIPT = """
            run=(env)
            [ "$(id -u)" != 0 ] || run=(unshare -U)
            cd "$(dirname "$PGDATANEW")"
            "${run[@]}" "$PGBINNEW/initdb" -U postgres -A trust -E UTF-8 --no-data-checksums --no-sync "$PGDATANEW"
            "${run[@]}" "$PGBINNEW/pg_upgrade" -U postgres --no-sync
            """;

    /** Skips the test unless both versions are installed. */
    static PgUpgrade between(PostgresVersion from, PostgresVersion to) {
        return new PgUpgrade(programs(from), programs(to));
    }

    /** The old server must be stopped. */
    void run(Path oldData, Path newData) throws IOException, InterruptedException {
        Shell.run(
                SCRIPT,
                Map.of(
                        "PGBINOLD", oldPrograms.toString(),
                        "PGBINNEW", newPrograms.toString(),
                        "PGDATAOLD", oldData.toString(),
                        "PGDATANEW", newData.toString()));
    }

    /** Skips the test unless this version is installed. */
    static Path programs(PostgresVersion version) {
        Path folder = Path.of(PROGRAMS.replace("%s", version.name().substring("PG".length())));
        assumeTrue(
                Files.isExecutable(folder.resolve("pg_upgrade")),
                "Missing: pg_upgrade. It is not in " + folder
                        + ". Set -Dpostgres.programs, with %s for the major version.");
        return folder;
    }
}
