package io.outboxcdc.relay.publish;

import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class RefusalsTest {

    /** Other aggregates in the same batch must not wait. */
    @Test
    void aForbiddenTopicIsHeldAgainstItsOwnRecordsOnly() {
        TopicAuthorizationException denied = new TopicAuthorizationException(Set.of("forbidden"));

        assertThat(Refusals.isOfRecord(denied, "forbidden")).isTrue();
        assertThat(Refusals.isOfRecord(denied, "open")).isFalse();
    }

    @Test
    void aTransientFailureIsNotAttributedToARecord() {
        assertThat(Refusals.isOfRecord(new TimeoutException(), "open")).isFalse();
        assertThat(Refusals.isOfRecord(new RecordTooLargeException(), "open")).isTrue();
    }
}
