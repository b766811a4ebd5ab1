package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.SQLException;

/**
 * A Kafka consumer that rereads records whose effects the inbox's database has lost, for example in a failover. It replaces the metadata
 * of the offsets that it commits. Not thread-safe.
 *
 * @see InboxReceiver#attach
 */
public interface ReceivingConsumer extends Consumer<byte[], byte[]> {

    /**
     * Handles a record, stores it for a retry, or skips it as a duplicate. Call it for every polled record, in order and on the polling
     * thread, before you commit the record's offset.
     *
     * @throws SQLException if the database is unavailable or has lost commits; seek each partition back to its first record that was not
     *     received, and poll again
     */
    void receive(ConsumerRecord<byte[], byte[]> record) throws SQLException;
}
