package io.outboxcdc.it.platforms.brokers;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.RequiresProgram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;

/** NATS JetStream, and the engine's behaviour that is the same with any broker. */
@Tag("full")
@RequiresProgram(value = "nats-server", installedInCi = false)
@EnabledIfSystemProperty(named = ServerPipeline.HOME, matches = ".+", disabledReason = "Missing: Debezium Server.")
class NatsIT extends BrokerContract {

    @Override
    TestBroker newBroker(Path folder) {
        return new NatsBroker(folder);
    }

    @Override
    String accentedValue() {
        return "=?UTF-8?B?Wm/Dqw==?=";
    }

    @Test
    void theServerSyncsBeforeItAcknowledges() throws Exception {
        assertThat(((NatsBroker) broker).settings()).containsIgnoringWhitespaces("\"sync_always\": true");
    }

    @Test
    void debeziumsConnectorClassDeliversAndKeepsTheSameRows() throws Exception {
        pipeline.configure(text -> text.replace(
                        "io.outboxcdc.router.OutboxConnector", "io.debezium.connector.postgresql.PostgresConnector")
                + "\ndebezium.source.message.prefix.include.list=(?!)"
                + "\ndebezium.source.heartbeat.action.query="
                + ConnectorVariant.HEARTBEAT_QUERY.get("heartbeat.action.query"));

        deliversAnyRow();
    }

    @Test
    void holdIsRefusedAtTheStart() throws Exception {
        pipeline.configure(text -> text.replace("event=dead-letter", "event=hold"));

        assertThat(pipeline.engine.run()).contains("HOLD_UNSUPPORTED", "needs Kafka Connect");
    }

    @Test
    void aWaitingInstanceTakesOverAtTheLatestOffset() throws Exception {
        pipeline.deliver();
        LoggedProcess successor = pipeline.newEngine();
        successor.start();
        successor.awaitUntil(() -> successor.log().contains("SLOT_IN_USE"));
        pipeline.write(1, 2, "NULL");
        pipeline.deliver();

        pipeline.engine.kill();
        pipeline.write(3, 3, "NULL");
        successor.awaitUntil(pipeline.caughtUp());

        assertThat(bodies("events")).containsExactly("1", "2", "3");
    }
}
