package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The monitor does not know the polling relay's topics, so it counts the rows that the relay keeps for its dead letters. */
@Tag("full")
class RelayLettersIT extends WatchedDatabase {

    private static final String ALERT = "OutboxDeadLettersUnresolved";

    @ParameterizedTest
    @ValueSource(strings = {"none", "*"})
    void anUnresolvedDeadLetterRaisesAnAlert(String slots) throws Exception {
        create(Map.of());
        database.apply(SqlScripts.bundled()
                .with("outbox.polling", "on")
                .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql"));
        watch("outbox_monitor", "database.main.slots=" + slots, "alert." + ALERT + ".for=0s");

        database.runAs("outbox_relay", "SELECT outbox_keep_rows(ARRAY[gen_random_uuid()::text])");

        await().atMost(SOON)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(alerts()).containsOnlyOnce(ALERT));
        assertThat(detail().toString()).contains("1 unresolved dead letter", "outboxctl deadletters list");

        database.run("DELETE FROM outbox_kept_row");

        await().atMost(SOON).untilAsserted(() -> assertThat(alerts()).doesNotContain(ALERT));
    }
}
