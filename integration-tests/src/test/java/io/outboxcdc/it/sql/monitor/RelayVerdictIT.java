package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The verdict on a database that has only the polling relay. */
@Tag("full")
class RelayVerdictIT extends WatchedDatabase {

    @Test
    void statusAndTheMonitorFailOnlyOnceARelayHasLostATopic() throws Exception {
        create(Map.of());
        database.apply(SqlScripts.bundled()
                .with("outbox.polling", "on")
                .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql"));
        database.runAs(
                "outbox_relay",
                "INSERT INTO outbox_relay VALUES ('running', 'infinity')",
                "INSERT INTO outbox_relay_topic VALUES ('outbox.event.order', 'order', 'id', 'cluster')");
        watch("outbox_monitor", "alert.OutboxRelayVeryLate.for=0s");
        assertThat(status()).contains("Relay").doesNotContain("FAILING");

        database.runAs("outbox_relay", "UPDATE outbox_relay_topic SET lost_at = now()");

        assertThat(status()).contains("FAILING", "outbox.event.order");
        await().atMost(SOON)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(detail().toString()).contains("FAILING", "outbox.event.order"));
        await().atMost(SOON).untilAsserted(() -> assertThat(alerts()).contains("OutboxRelayVeryLate"));
    }

    private String status() {
        return Outboxctl.run(Map.of("JDBC_URL", database.url("outbox_monitor")), "status")
                .text();
    }
}
