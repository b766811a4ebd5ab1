package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Switches a stock connector that has no heartbeats and drops its slot when it stops. */
@Tag("full")
class DroppedSlotSwitchIT extends OperatedPipeline {

    private static final String PAGE = "docs/how-to/switch-from-the-stock-router.md";

    @Test
    void deployRefusesTheUpdateAndTheGuideKeepsEveryEvent(@TempDir Path folder) throws Exception {
        Map<String, String> heartbeats = ConnectorVariant.settings("{"
                + DocumentedBlocks.in(PAGE, "Keep Debezium's connector class", "json")
                        .get(0) + "}");
        heartbeats.put("heartbeat.interval.ms", "1000");
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.keySet().removeAll(heartbeats.keySet());
        settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        settings.put("slot.drop.on.stop", "true");
        connect().put("outbox", ConnectorVariant.json(settings));
        OutboxRow row = OutboxRow.of("order").key("1");
        List<UUID> written = new ArrayList<>(List.of(delivered(row), delivered(row)));
        settings.putAll(heartbeats);
        settings.put("slot.drop.on.stop", "false");
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));

        assertThat(Outboxctl.run(environment(), "deploy", file.toString())
                        .expect(1)
                        .text())
                .containsSubsequence("[STOP_DROPS_SLOT]", "[connector.class]", "~ slot.drop.on.stop");
        assertThat(run(1, "restart").errors()).contains("[STOP_DROPS_SLOT]");

        await().atMost(SOON).until(() -> {
            written.add(delivered(row));
            return outbox.number(
                            "SELECT count(*) FROM outbox_slot JOIN pg_replication_slots USING (slot_name) WHERE confirmed_flush_lsn > registered_lsn")
                    == 1;
        });
        List<String> steps = DocumentedBlocks.in(PAGE, "If the connector drops its slot", "sql");
        outbox.execute(steps.get(0));
        written.add(delivered(row));
        run(0, "stop");
        await().atMost(SOON).until(() -> slots().equals("switch_copy"));
        written.add(outbox.insert(row));
        outbox.execute(steps.get(1));
        run(0, "deploy " + file);
        written.add(delivered(row));

        assertThat(topics.idsOf("outbox.event.order")).containsExactlyElementsOf(written);
        assertThat(slots()).isEqualTo("outbox");
        outbox.writeElsewhere();
        outbox.awaitConfirmed(SOON);
    }

    private static String slots() throws SQLException {
        return outbox.text("SELECT string_agg(slot_name, ',') FROM pg_replication_slots");
    }
}
