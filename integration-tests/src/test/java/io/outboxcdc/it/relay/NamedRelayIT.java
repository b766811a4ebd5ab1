package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The relay of a second service, which {@code schema apply --name} has installed. */
@Tag("full")
class NamedRelayIT extends OnRelayStack {

    @Test
    void aNewRelaySharesNoTopicByDefault() throws Exception {
        Map<String, String> options = new HashMap<>();
        OutboxTable billing = install("billing", options);
        UUID event = billing.insert(OutboxRow.of("invoice"));
        UUID invalid = billing.insertUnchecked(OutboxRow.of("No Topic").key("other"));

        RelayProcess refused = stack.relay("refused", options);
        await().atMost(SOON).until(() -> !refused.isAlive() || topics.names().contains("outbox.event.invoice"));
        assertThat(topics.names()).doesNotContain("outbox.event.invoice");

        Pattern.compile("(router\\.[\\w.]+)=([^\\s,]+)")
                .matcher(refused.awaitExit(1))
                .results()
                .forEach(advice -> options.put(advice.group(1), advice.group(2)));
        stack.relay("billing", options);
        topics.await("billing.event.invoice", event, SOON);
        topics.await("billing.dead-letter", invalid, SOON);
    }

    @Test
    void anExistingRelayKeepsItsTopics() throws Exception {
        Map<String, String> options = new HashMap<>();
        OutboxTable mail = install("mail", options);
        // As 0.11.0 has left it.
        mail.execute("UPDATE outbox_shard SET epoch = 1");

        stack.relay("mail", options);

        topics.await("outbox.event.letter", mail.insert(OutboxRow.of("letter")), SOON);
    }

    /** Adds the relay's login to {@code options}. */
    private static OutboxTable install(String name, Map<String, String> options) throws Exception {
        outbox.execute("CREATE DATABASE " + name);
        PostgresAddress server = stack.parts().postgres();
        PostgresAddress database =
                new PostgresAddress(server.host(), server.port(), name, server.user(), server.password());
        Outboxctl.run(Map.of("JDBC_URL", database.jdbcUrl()), "schema", "apply", "--name=" + name, "--set=polling=on")
                .expect(0);
        outbox.execute("ALTER ROLE " + name + "_outbox_relay PASSWORD '" + RelayStack.PASSWORD + "'");
        options.putAll(Map.of("jdbc.url", TestStacks.jdbcUrl(database), "jdbc.user", name + "_outbox_relay"));
        return new OutboxTable(database);
    }
}
