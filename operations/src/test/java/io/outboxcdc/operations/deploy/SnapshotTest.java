package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Properties;

import static org.assertj.core.api.Assertions.assertThat;

class SnapshotTest {

    @Test
    void anInvalidAddressIsReportedWithTheOtherProblems() throws Exception {
        Properties client = new Properties();
        client.setProperty("bootstrap.servers", "kafka");

        assertThat(Snapshot.readKafka(client, Pipeline.of(Map.of())).problem())
                .get()
                .asString()
                .contains("[KAFKA]", "Correct --bootstrap-servers");
    }
}
