package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.acks.IdleAcks;
import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.sql.internal.task.AcksEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Stores the {@link AcksEntry} through the worker's offset writer, because Connect's API stores an offset only with a record. */
record WorkerAcksEntry(Object writer, Method submit, OffsetStorageReader reader, Map<String, String> partition)
        implements IdleAcks.Store {

    private static final Logger LOG = LoggerFactory.getLogger(WorkerAcksEntry.class);

    /** Empty if this runtime has other internals, which only makes the offsets larger. */
    static Optional<IdleAcks.Store> open(WorkerTaskAccess worker, Map<String, String> partition) {
        try {
            Object writer = ConnectField.OFFSET_WRITER.of(worker.workerTask());
            Method submit = writer.getClass().getMethod("offset", Map.class, Map.class);
            return Optional.of(
                    new WorkerAcksEntry(writer, submit, worker.context().offsetStorageReader(), partition));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "Cannot access the worker's offset writer ({}). Without a receipt, each offset lists all partitions.",
                    e.toString());
            return Optional.empty();
        }
    }

    /** Whether a record of the offsets topic is such an entry. */
    static boolean isEntry(ProducerRecord<byte[], byte[]> record) {
        return record.key() != null
                && new String(record.key(), StandardCharsets.UTF_8).contains("{\"" + AcksEntry.PARTITION_KEY + "\":");
    }

    @Override
    public void write(AcksEntry entry) {
        try {
            submit.invoke(writer, partition, entry.toOffset());
        } catch (ReflectiveOperationException e) {
            throw new ConnectException("The worker's offset writer refused the entry " + partition + ".", e);
        }
    }

    @Override
    public AcksEntry read() {
        return AcksEntry.of(Objects.requireNonNullElse(reader.offset(partition), Map.of()));
    }
}
