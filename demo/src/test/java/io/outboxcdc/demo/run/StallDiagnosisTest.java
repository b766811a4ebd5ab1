package io.outboxcdc.demo.run;

import org.junit.jupiter.api.Test;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** The demo attributes a stall to the database, the connector or the connection to Kafka. */
class StallDiagnosisTest {

    private static final StallDiagnosis.Slot FREE = new StallDiagnosis.Slot("outbox", false, "12 MB");
    private static final StallDiagnosis.Slot READ = new StallDiagnosis.Slot("other", true, "56 bytes");

    @Test
    void withoutASlotItIsTheDatabase() {
        assertThat(sentence()).contains("No replication slot", "db:5432/shop", "--jdbc-url");
    }

    @Test
    void anInactiveSlotPointsToTheConnector() {
        assertThat(sentence(FREE)).contains("slot outbox", "outboxctl doctor");
    }

    @Test
    void withASlotThatIsReadItIsTheWayFromThereToTheKafkaThatWasGiven() {
        assertThat(sentence(FREE, READ)).contains("slot other", "a lag of 56 bytes", "kafka:9092", "publication");
    }

    private static String sentence(StallDiagnosis.Slot... slots) {
        return StallDiagnosis.sentence("db:5432/shop", "kafka:9092", List.of(slots));
    }
}
