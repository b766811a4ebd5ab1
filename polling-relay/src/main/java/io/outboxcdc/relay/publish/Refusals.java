package io.outboxcdc.relay.publish;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

import java.util.List;

/** Distinguishes Kafka's rejection of a record from producer failures and transient errors. */
public final class Refusals {

    private static final List<Class<? extends ApiException>> PRODUCER_ERRORS = List.of(
            ProducerFencedException.class,
            InvalidProducerEpochException.class,
            InvalidPidMappingException.class,
            InvalidTxnStateException.class,
            OutOfOrderSequenceException.class,
            TransactionAbortedException.class,
            TransactionAbortableException.class,
            AuthenticationException.class,
            UnsupportedVersionException.class);

    private Refusals() {}

    /**
     * Whether Kafka rejected the record itself, for example as too large. An authorization error counts only for the
     * denied topic, because the client fails all records of the transaction with it.
     */
    static boolean isOfRecord(Throwable failure, String topic) {
        if (failure instanceof TopicAuthorizationException denied) {
            return denied.unauthorizedTopics().isEmpty()
                    || denied.unauthorizedTopics().contains(topic);
        }
        if (failure instanceof SerializationException) {
            return true;
        }
        return failure instanceof ApiException
                && !(failure instanceof RetriableException)
                && !(failure instanceof AuthorizationException)
                && PRODUCER_ERRORS.stream().noneMatch(type -> type.isInstance(failure));
    }

    /**
     * Whether the error certainly applies to this record, because its topic accepts none. Other errors, such as an
     * exceeded size limit, fail every record in the same partition's batch.
     */
    public static boolean isOfRecordAlone(Throwable failure) {
        return failure instanceof TopicAuthorizationException || failure instanceof InvalidTopicException;
    }
}
