package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** Stores the rest of a poll together with its first record, so that a framework's record-by-record loop needs one transaction per poll. */
final class PollStorage implements TrackingProxy.Receiver {

    private final Intake intake;
    private final Records reader;
    private final Counters counters;
    private final Workers workers;
    private final List<ConsumerRecord<byte[], byte[]>> polled = new ArrayList<>();
    private final Set<ConsumerRecord<byte[], byte[]>> stored = Collections.newSetFromMap(new IdentityHashMap<>());

    PollStorage(Intake intake, Counters counters, Workers workers) {
        this.intake = intake;
        this.reader = new Records(counters);
        this.counters = counters;
        this.workers = workers;
    }

    @Override
    public void polled(ConsumerRecords<byte[], byte[]> records) {
        polled.clear();
        stored.clear();
        records.forEach(polled::add);
    }

    @Override
    public void receive(ConsumerRecord<byte[], byte[]> record) throws SQLException {
        if (stored.remove(record)) {
            return;
        }
        workers.requireAlive();
        int index = polled.indexOf(record);
        List<ConsumerRecord<byte[], byte[]>> batch = index < 0 ? List.of(record) : polled.subList(index, polled.size());
        try {
            if (intake.take(reader.messages(batch))) {
                workers.wake(batch.size());
            }
        } catch (SQLException e) {
            counters.databaseTroubles.increment();
            throw e;
        }
        stored.addAll(batch.subList(1, batch.size()));
        polled.clear();
    }
}
