package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.TestKafka;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.util.concurrent.FutureTask;

import static io.outboxcdc.it.faults.OffsetCollection.SOON;
import static org.awaitility.Awaitility.await;

/** Kafka rejects the write with which Connect deletes the offset, when a recovery has already replayed its events. */
class OffsetWriteIT extends PipelineTrials {

    @Test
    void aRecoveryFinishesAfterARejectedOffsetWrite() throws Exception {
        KafkaIncident incident = KafkaIncident.on(stack, profile);
        incident.deliver(20);
        stack.stack().connect().stop("outbox");
        stack.awaitNoReader();
        incident.write(20);
        stack.execute("SELECT pg_drop_replication_slot('outbox')");
        // Admits a transaction marker, which takes 78 bytes. The broker does not retry a marker that is too large.
        limitOffsetRecords(incident, 80);

        FutureTask<CommandResult> recovery = new FutureTask<>(() -> incident.outboxctl("slot", "recover", "--yes"));
        new Thread(recovery).start();
        await().atMost(SOON).until(() -> Files.readString(stack.worker().log()).contains("RecordTooLargeException"));
        limitOffsetRecords(incident, 1_000_000);

        recovery.get().expect(0);
        incident.deliver(1);
    }

    private static void limitOffsetRecords(KafkaIncident incident, int bytes) throws Exception {
        TestKafka.of(incident.stack())
                .configure("outbox-connect-offsets", "max.message.bytes", Integer.toString(bytes));
    }
}
