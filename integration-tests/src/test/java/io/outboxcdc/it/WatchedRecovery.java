package io.outboxcdc.it;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;

import static org.awaitility.Awaitility.await;

/** The shipped pipeline with other settings, a lost slot, and {@code slot recover --watch}. */
abstract class WatchedRecovery extends OperatedPipeline {
    static final String NAME = "outbox";

    private @Nullable Outboxctl service;

    @AfterEach
    void stopService() throws Exception {
        if (service != null) {
            service.signal("KILL");
            service.awaitExit(SOON);
            service = null;
        }
    }

    Outboxctl watch() throws IOException {
        Outboxctl started = Outboxctl.spawn(environment(), "slot", "recover", "--watch", "--interval=500ms");
        service = started;
        return started;
    }

    static void deploy(Map<String, String> overrides) {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.putAll(overrides);
        pipeline.stack().connect().put(NAME, ConnectorVariant.json(settings));
    }

    /** Returns the event that is lost with the slot, once the task has failed. */
    static UUID loseSlotWith(OutboxRow row) throws SQLException {
        dropSlot(NAME, NAME);
        UUID missing = outbox.insert(row);
        resumeUntilFailed();
        return missing;
    }

    static void resumeUntilFailed() {
        pipeline.stack().connect().resume(NAME);
        await().atMost(SOON)
                .until(() -> pipeline.stack().connect().status(NAME).toString().contains("FAILED"));
    }
}
