package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

import static org.assertj.core.api.Assertions.assertThat;

class KafkaReviewTest {

    @Test
    void anInvalidAddressIsReportedWithTheOtherProblems() throws Exception {
        Properties client = new Properties();
        client.setProperty("bootstrap.servers", "kafka");

        List<Problem> findings = new ArrayList<>();
        assertThat(KafkaReview.read(client, Pipeline.of(Map.of()), findings)).isEmpty();
        assertThat(findings).singleElement().asString().contains("[KAFKA]", "Correct --bootstrap-servers");
    }
}
