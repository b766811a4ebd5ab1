package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.router.internal.upstream.PrivateMethods;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.InvocationTargetException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A task's offset in Debezium's embedded engine, which Debezium Server uses. The JDBC store answers from a cache, which is ahead of
 * its table after a failed write and outdated after another instance has run. Either would later look like a gap. Thread-safe.
 */
public final class EngineOffsets {

    private static final Logger LOG = LoggerFactory.getLogger(EngineOffsets.class);

    private final OffsetStorageReader reader;
    private volatile Map<String, ?> durable = Map.of();

    private EngineOffsets(OffsetStorageReader reader) {
        this.reader = reader;
    }

    /** Empty in Kafka Connect. */
    public static Optional<EngineOffsets> of(SourceTaskContext context) {
        return context.getClass().getName().startsWith("io.debezium.")
                ? Optional.of(new EngineOffsets(context.offsetStorageReader()))
                : Optional.empty();
    }

    /** Reads the offset for a new stream, bypassing the cache. */
    public Map<String, ?> reload(Map<String, String> partition) {
        try {
            Object store = ConnectField.BACKING_STORE.of(reader);
            if (store.getClass().getSimpleName().equals("JdbcOffsetBackingStore")) {
                PrivateMethods.reloadOffsets(store);
            }
        } catch (InvocationTargetException e) {
            throw new RetriableException("Cannot read the offset table.", e);
        } catch (ReflectiveOperationException e) {
            LOG.warn(
                    "Cannot reload the offset ({}). Start an instance only after its predecessor has stopped.",
                    e.toString());
        }
        flushed(partition);
        return durable;
    }

    /**
     * Records the store's current offset as durable. Call it from the task's {@code commit}, which the engine calls after a
     * successful write and before the next.
     */
    public void flushed(Map<String, String> partition) {
        durable = Objects.requireNonNullElse(reader.offset(partition), Map.of());
    }

    /** The offset that may be confirmed to the slot. */
    public Map<String, ?> durable() {
        return durable;
    }
}
