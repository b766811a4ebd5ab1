package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.router.internal.upstream.ConnectField;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class BatchSizeFieldTest {

    @ParameterizedTest
    @CsvSource({"100000, 500, 100000", "1000, 500, 16384", "300000, 500, 16384", "100000, 300000, 16384"})
    void isRaisedForOneSendThatCannotWaitForTheBuffer(int batchBytes, int recordBytes, int expected)
            throws IOException, ReflectiveOperationException {
        try (ServerSocket silentBroker = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers", "127.0.0.1:" + silentBroker.getLocalPort(),
                                "enable.idempotence", "false",
                                "buffer.memory", "200000"),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            Object accumulator = ConnectField.ACCUMULATOR.of(producer);
            BatchSizeField field = BatchSizeField.of(producer).orElseThrow();

            field.raise(batchBytes, recordBytes);
            assertThat(ConnectField.BATCH_SIZE.of(accumulator)).isEqualTo(expected);

            field.reset();
            assertThat(ConnectField.BATCH_SIZE.of(accumulator)).isEqualTo(16_384);

            // A graceful close would wait for the broker.
            producer.close(Duration.ZERO);
        }
    }
}
