package io.outboxcdc.it.sql.writer;

import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.demo.run.CommitClock;
import io.outboxcdc.demo.run.DemoSchema;
import io.outboxcdc.demo.run.OrderWriters;
import io.outboxcdc.demo.run.OutagePolicy;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

/** Even a short demo places an order, whatever its random choices are. */
@Tag("ci")
class DemoOrdersIT {

    private static final int RUNS = 20;

    @Test
    void everyRunWithRoomForAnOrderPlacesOne(@TempDir Path folder) throws Exception {
        try (TestServer server = TestServer.start(PostgresVersion.PG18, folder.resolve("data"));
                Connection connection = server.connect()) {
            SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(connection);
            try (DemoSchema schema = DemoSchema.create(server.address())) {
                for (int run = 0; run < RUNS; run++) {
                    int events = 1 + run % 3;
                    server.run("DELETE FROM outbox");
                    try (OrderWriters writers = OrderWriters.start(
                            server.address(), new Ledger(), new CommitClock(), events, 1_000, OutagePolicy.FATAL)) {
                        assertThat(writers.await(Duration.ofMinutes(3))).isTrue();
                    }

                    assertThat(server.one("SELECT count(*) FROM outbox")).isEqualTo(Integer.toString(events));
                    assertThat(server.one("SELECT count(*) FROM outbox WHERE event_type = 'OrderPlaced'"))
                            .isEqualTo(events == 1 ? "0" : "1");
                }
            }
        }
    }
}
