package io.outboxcdc.router.internal.connector.task;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.spi.snapshot.Snapshotter;
import io.outboxcdc.router.internal.connector.continuity.CheckedStream;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.DeliveryGuard;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.offset.IdentityRecord;
import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.connector.offset.SlotConfirmer;
import io.outboxcdc.router.internal.connector.recovery.ListPublisher;
import io.outboxcdc.router.internal.connector.stream.ResumableConnection;
import io.outboxcdc.router.internal.connector.tuning.StreamTuning;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * What a task keeps from one of Debezium's starts until its stop. During a start, Debezium causes {@link #checkContinuity}, {@link #connect} and
 * {@link #started} in that order, and can fail after any of them.
 */
public final class TaskStream implements AutoCloseable {

    private final Configuration config;
    private final TaskDelivery delivery;
    private final ContinuityGuard continuity;
    private final DisabledSafeguards disabled;
    private final StreamTuning tuning;
    private volatile Optional<ListPublisher> list = Optional.empty();
    private volatile Optional<ListPosition> storedListPosition = Optional.empty();
    private volatile Optional<SlotConfirmer> confirmer = Optional.empty();
    private volatile Optional<CheckedStream> slot = Optional.empty(); // stays empty for only a snapshot
    private volatile boolean checked;
    private volatile boolean publishesList;

    public TaskStream(
            Configuration config, TaskDelivery delivery, ContinuityGuard continuity, DisabledSafeguards disabled) {
        this.config = config;
        this.delivery = delivery;
        this.continuity = continuity;
        this.disabled = disabled;
        tuning = new StreamTuning(config, delivery.guard().isPresent() && !delivery.isExactlyOnce());
    }

    public StreamTuning tuning() {
        return tuning;
    }

    /** Decides where to read, and aligns the holds and the recovery list with that. Empty if the task only takes a snapshot. */
    public Optional<ContinuityGuard.Start> checkContinuity(
            PostgresConnectorConfig postgres, Snapshotter snapshotter, OutboxTaskLink link) {
        if (!snapshotter.shouldStream()) {
            checked = true;
            return Optional.empty();
        }
        ContinuityGuard.Start start =
                continuity.start(config, postgres, snapshotter, delivery::loadOffset, delivery.labels());
        StreamSettings settings = continuity.stream().settings();
        Optional<Map<String, ?>> rewound = link.start(settings, start, delivery.isExactlyOnce());
        if (rewound.isPresent()) {
            start = continuity.start(config, postgres, snapshotter, rewound::get, delivery.labels());
            link.start(settings, start, delivery.isExactlyOnce());
        }
        slot = Optional.of(continuity.stream());
        list = ListPublisher.start(settings, config, postgres, delivery.partition(), start);
        // Only the offset tells outboxctl how many listed rows were deleted, so later offsets repeat such a position.
        storedListPosition = ListPosition.of(start.stored()).filter(position -> position.gone() != 0);
        if (slot.get().lacksReceipt() && !delivery.isEmbedded()) {
            disabled.add(Safeguard.KAFKA_RECEIPT, "the task cannot record Kafka's acknowledgements in the database");
        } else {
            disabled.remove(Safeguard.KAFKA_RECEIPT);
        }
        if (settings.slotMayLead()) {
            disabled.add(Safeguard.GAP_DETECTION, "Debezium may move the slot past the offset");
        }
        checked = true;
        return Optional.of(start);
    }

    public boolean isChecked() {
        return checked;
    }

    /** Empty before the continuity check. */
    public Optional<ReplicationConnection> connect(ReplicationConnection debezium) {
        // The records of a recovery list make no room in Debezium's queue.
        LongSupplier acknowledged = () -> publishesList
                ? 0
                : delivery.guard().map(DeliveryGuard::answeredWrites).orElse(0L);
        return slot.map(stream -> new ResumableConnection(debezium, stream.attachment(), acknowledged));
    }

    public void started(ChangeEventSourceCoordinator<?, ?> coordinator) {
        tuning.started(coordinator, disabled);
        confirmer = Optional.of(new SlotConfirmer(
                config.getString(PostgresConnectorConfig.SLOT_NAME),
                this::confirmableOffset,
                offset -> coordinator.commitOffset(delivery.partition(), offset)));
    }

    /** The next records that Kafka lacks, each with its {@link RecordOffset}. A recovery list precedes the slot's changes. */
    public List<SourceRecord> poll(StreamTuning.Poll debezium) throws InterruptedException {
        publishesList = list.filter(ListPublisher::hasMore).isPresent();
        List<SourceRecord> records = publishesList ? list.get().poll() : tuning.poll(debezium);
        if (!publishesList && slot.isPresent()) {
            records = slot.get().undelivered(records);
        }
        String off = disabled.label();
        RecordOffset.Labels labels = slot.map(stream -> stream.labels(off))
                .orElse(offset -> OffsetKey.SAFEGUARDS_OFF.putUnlessEmpty(offset, off));
        ListPosition listed = list.map(ListPublisher::position).orElse(storedListPosition.orElse(null));
        return IdentityRecord.copiesOf(records, offset -> RecordOffset.labelled(offset, labels, listed));
    }

    /** Empty until the stream has started. */
    public Optional<SlotConfirmer> confirmer() {
        return confirmer;
    }

    /** Can be called repeatedly. */
    @Override
    public void close() {
        confirmer.ifPresent(SlotConfirmer::close);
        tuning.stop();
        list.ifPresent(ListPublisher::close);
    }

    private Map<String, ?> confirmableOffset() {
        Map<String, ?> offset = delivery.committedOffset();
        list.ifPresent(publisher -> publisher.committed(offset));
        return slot.isPresent() ? slot.get().confirmable(offset) : Map.of();
    }
}
