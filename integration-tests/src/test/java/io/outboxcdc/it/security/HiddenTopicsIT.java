package io.outboxcdc.it.security;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Kafka omits topics that a client may not describe, so a recovery could take all their events for missing. */
@Tag("full")
@RequiresProgram("openssl")
class HiddenTopicsIT {

    @Test
    void eventsOfAHiddenTopicAreNotReplayedWithoutConsent(@TempDir Path folder) throws Exception {
        try (SecuredPipeline secured = SecuredPipeline.start(folder);
                Topics topics = new Topics(secured.client("outbox-operator"), () -> {})) {
            OutboxTable outbox = new OutboxTable(secured.postgres());
            secured.stack().connect().put("outbox", ConnectorVariant.json(secured.connector()));
            UUID delivered = outbox.insert(OutboxRow.of("salary"));
            topics.await("outbox.event.salary", delivered, SOON);
            secured.stack().connect().stop("outbox");
            await().atMost(SOON).until(outbox::slotIsFree);
            outbox.execute("SELECT pg_drop_replication_slot('outbox')");
            UUID missing = outbox.insert(OutboxRow.of("salary"));

            assertThat(recover(secured, "billing", 1).errors()).contains("--removed-records");
            recover(secured, "outbox-operator", 0);

            assertThat(topics.idsOf("outbox.event.salary")).containsExactly(delivered, missing);
        }
    }

    private static CommandResult recover(SecuredPipeline secured, String login, int exitCode) throws Exception {
        return Outboxctl.start(
                        "slot",
                        "recover",
                        "--yes",
                        "--jdbc-url=" + secured.postgres().jdbcUrl(),
                        "--connect-url=" + secured.stack().connectUrl(),
                        "--kafka-config=" + secured.clientFile(login))
                .expect(exitCode, SOON);
    }
}
