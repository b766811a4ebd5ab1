package io.outboxcdc.relay.publish;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;

class KnownRefusalsTest {

    private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");

    private final Exception tooLarge = new RecordTooLargeException("too large");
    private final KnownRefusals known = new KnownRefusals(new ClientSettings(Map.of()));

    @Test
    void onlyARecordOfTheSameTopicThatIsAsLargeIsRefused() {
        refuse(3, random("a", 80_000), tooLarge);

        assertThat(known.predict(random("a", 80_000))).contains(tooLarge);
        assertThat(known.predict(random("a", 90_000))).contains(tooLarge);
        assertThat(known.predict(random("a", 79_000))).isEmpty();
        assertThat(known.predict(random("b", 90_000))).isEmpty();
    }

    @Test
    void aRecordThatIsSmallerWithOrWithoutCompressionIsSent() {
        refuse(3, random("a", 80_000), tooLarge);
        refuse(3, new ProducerRecord<>("b", new byte[80_000]), tooLarge);

        assertThat(known.predict(new ProducerRecord<>("a", new byte[200_000]))).isEmpty();
        assertThat(known.predict(random("b", 10_000))).isEmpty();
    }

    @Test
    void aDeniedTopicRefusesEveryRecordButAnInvalidRecordPredictsNothing() {
        refuse(3, random("denied", 100), new TopicAuthorizationException("denied"));
        refuse(3, random("compacted", 100), new InvalidRecordException("no key"));

        assertThat(known.predict(random("denied", 1))).isPresent();
        assertThat(known.predict(random("compacted", 100))).isEmpty();
    }

    @Test
    void aFewRefusalsPredictNothing() {
        refuse(2, random("a", 100), tooLarge);

        assertThat(known.predict(random("a", 100))).isEmpty();
    }

    @Test
    void refusalsAreForgottenSoThatARepairIsNoticed() {
        refuse(3, random("a", 100), tooLarge);

        known.expire(NOW.plusSeconds(9));
        assertThat(known.predict(random("a", 100))).isPresent();
        known.expire(NOW.plusSeconds(10));
        assertThat(known.predict(random("a", 100))).isEmpty();
    }

    private void refuse(int times, ProducerRecord<byte[], byte[]> record, Exception error) {
        for (int i = 0; i < times; i++) {
            known.add(record, error, NOW, Duration.ofSeconds(10));
        }
    }

    private static ProducerRecord<byte[], byte[]> random(String topic, int bytes) {
        byte[] value = new byte[bytes];
        new Random(1).nextBytes(value);
        return new ProducerRecord<>(topic, value);
    }
}
