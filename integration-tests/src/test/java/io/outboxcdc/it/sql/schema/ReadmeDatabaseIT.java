package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The README's commands that need only PostgreSQL. */
@Tag("ci")
@RequiresProgram("psql")
class ReadmeDatabaseIT extends EachPostgresVersion {
    @Test
    void theyPrepareAnEmptyDatabaseAndTheMonitorFindsItsSlot() throws Exception {
        Shell.run(
                command("export PGHOST").replace("PGDATABASE=shop", "PGDATABASE=" + database.name()),
                Map.of("PGPORT", String.valueOf(database.port())));

        database.run(DocumentedBlocks.of("README.md", "sql").get(0));
        assertThat(database.insertsInSlot()).isOne();
        assertThat(database.query("SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL AND rolreplication"))
                .contains("outbox_cdc");

        String monitor = command("./slot-monitor")
                .replace("localhost/shop", "localhost:" + database.port() + "/" + database.name());
        // No connector reads the slot, for which --once exits with 3.
        assertThat(Shell.run(monitor + " --once || [ $? = 3 ]", Map.of())).containsPattern("outbox +logical +INACTIVE");
    }

    private static String command(String begin) {
        return DocumentedBlocks.of("README.md", "sh").stream()
                .filter(block -> block.startsWith(begin))
                .findFirst()
                .orElseThrow()
                .strip();
    }
}
