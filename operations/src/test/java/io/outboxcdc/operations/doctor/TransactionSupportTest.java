package io.outboxcdc.operations.doctor;

import io.outboxcdc.operations.doctor.TransactionSupport.Log;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class TransactionSupportTest {

    private static final int KAFKA_4_2 = 29;

    @ParameterizedTest
    @CsvSource({
        "3, 3, 2, 900000, ''",
        "1, 1, 1, 60000, ''",
        "1, 3, 2, 900000, ERROR TOPIC_REPLICATION_FACTOR",
        "2, 3, 2, 900000, ERROR TOPIC_REPLICATION_FACTOR",
        "1, 1, 2, 900000, ''",
        "3, 3, 2, 15000, ERROR transaction.max.timeout.ms"
    })
    void theBrokersSettingsDecideBeforeTheFirstTransaction(
            int brokers, int factor, int minInSync, int timeout, String expected) {
        KafkaCluster kafka = cluster(brokers, KAFKA_4_2, 1, settings(factor, minInSync, timeout));

        assertThat(codes(kafka, Optional.empty())).isEqualTo(expected);
    }

    @Test
    void brokersBefore37NeedMoreInSyncReplicasThanTheLogHas() {
        assertThat(codes(cluster(1, 14, 1, settings(1, 2, 900_000)), Optional.empty()))
                .isEqualTo("ERROR TOPIC_MIN_ISR");
    }

    @ParameterizedTest
    @CsvSource({"2, ''", "1, ERROR TOPIC_MIN_ISR"})
    void anExistingLogNeedsOnlyEnoughReplicasInSync(int running, String expected) {
        KafkaCluster kafka = cluster(running, KAFKA_4_2, 1, settings(3, 2, 900_000));

        assertThat(codes(kafka, Optional.of(new Log(running, 2)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, ''", "29, 2, WARNING TRANSACTION_VERSION", "30, 1, ERROR KAFKA_20734", "33, 1, ERROR KAFKA_20734"
    })
    void knownDefectsAreNamed(int metadataLevel, int transactionVersion, String expected) {
        KafkaCluster kafka = cluster(3, metadataLevel, transactionVersion, settings(3, 2, 900_000));

        assertThat(codes(kafka, Optional.empty())).isEqualTo(expected);
    }

    @Test
    void hiddenSettingsAreNoEvidence() {
        assertThat(codes(cluster(1, KAFKA_4_2, 1, Map.of()), Optional.empty())).isEqualTo("WARNING NOT_CHECKED");
    }

    private static Map<String, String> settings(int factor, int minInSync, int timeout) {
        return Map.of(
                "transaction.state.log.replication.factor", String.valueOf(factor),
                "transaction.state.log.min.isr", String.valueOf(minInSync),
                "transaction.max.timeout.ms", String.valueOf(timeout));
    }

    private static KafkaCluster cluster(int brokers, int metadata, int transactions, Map<String, String> settings) {
        return new KafkaCluster(brokers, metadata, transactions, new ConnectorSettings(settings), Set.of(), Map.of());
    }

    private static String codes(KafkaCluster kafka, Optional<Log> log) {
        List<Problem> findings = new TransactionSupport(kafka, log).findings();
        return String.join(
                ", ",
                findings.stream()
                        .map(found -> found.level() + " " + found.code())
                        .toList());
    }
}
