package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.TaskWait;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.connect.offset.WorkerSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SynchronizedStandbys;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Observes whether a connector delivers. A task can be RUNNING and hold its slot while it is stalled, so only an advancing
 * position counts.
 */
final class DeliveryCheck {

    /** Longer than Connect's default offset flush interval, which paces an at-least-once connector. */
    private static final Duration WITH_HEARTBEAT = Duration.ofMinutes(2);

    private static final Duration WITHOUT_HEARTBEAT = Duration.ofSeconds(15);
    private static final long FREQUENT_HEARTBEAT_MILLIS = 30_000;
    private static final Duration FREQUENT_CONFIRMATION = Duration.ofSeconds(90);
    private static final String QUERY = "heartbeat.action.query";

    private final ConnectClient connect;
    private final DeploymentRequest request;
    private final Pipeline pipeline;

    DeliveryCheck(ConnectClient connect, DeploymentRequest request) {
        this.connect = connect;
        this.request = request;
        this.pipeline = Pipeline.of(request.settings());
    }

    /** Notes the position of the running task. The result tells whether the task has advanced it since. */
    BooleanSupplier observe() {
        // Watch the position instead of the walsender's process id, so that a task that keeps reconnecting does not
        // look like progress.
        Supplier<Optional<?>> offset =
                () -> Optional.of(connect.offsets(request.name())).filter(offsets -> !offsets.isEmpty());
        return new TaskWait(connect, request.name(), WITH_HEARTBEAT)
                .observe(ofSlot((address, slot) -> new ConfirmedPosition(address, slot, offset))
                        .orElse(offset));
    }

    private boolean expectsProgress(Deployment.Plan plan) {
        WorkerSettings worker = plan.existing()
                .flatMap(found -> found.offset().value())
                .flatMap(stored -> stored)
                .map(WorkerSettings::of)
                .orElse(WorkerSettings.UNKNOWN);
        // The binlog position of an idle server does not advance.
        return !pipeline.readsBinlog()
                && pipeline.sendsHeartbeats()
                && Cadence.of(pipeline, worker).confirmationInterval().compareTo(FREQUENT_CONFIRMATION) <= 0
                && pipeline.settings().number("heartbeat.interval.ms").orElse(0L) <= FREQUENT_HEARTBEAT_MILLIS
                && plan.problems().stream().noneMatch(finding -> finding.code().equals(QUERY));
    }

    /** Waits for the position to advance. Returns no finding if it does, and an error if heartbeats should have advanced it. */
    List<Problem> await(Deployment.Plan plan, Supplier<BooleanSupplier> observation, Consumer<String> status) {
        boolean expected = expectsProgress(plan);
        boolean newTask = !plan.changes().isEmpty()
                || plan.existing().filter(found -> found.reported().isRunning()).isEmpty();
        Duration limit = expected ? WITH_HEARTBEAT : WITHOUT_HEARTBEAT;
        String connector = "connector " + request.name();
        status.accept("  waiting up to " + limit.toSeconds() + " s for " + connector + " to advance");
        TaskWait wait = new TaskWait(connect, request.name(), limit);
        Supplier<Optional<?>> connection = ofSlot(
                        (address, slot) -> TaskWait.ofSlot(address, slot, ReplicationSlot::activePid))
                .orElse(() -> Optional.of("not observed"));
        wait.untilRunning();
        if (wait.untilProgress(observation.get()) && (!newTask || wait.untilSteady(connection))) {
            return List.of();
        }
        String problem = connector + " is RUNNING, but its position has not advanced in " + limit.toSeconds() + " s";
        Problem stall = expected
                ? Problem.error(
                        "DELIVERY_STALLED",
                        connector,
                        problem,
                        "Check the worker's log, " + suspects() + "the brokers and the topics.")
                : Problem.warning(
                        "DELIVERY_NOT_SEEN",
                        connector,
                        problem + ", which is normal with a long offset.flush.interval.ms, and for an idle "
                                + (pipeline.readsBinlog() ? "server" : "outbox without frequent heartbeats"),
                        "Write an event, then run outboxctl "
                                + (pipeline.readsBinlog() ? "tail --since 5m." : "verify."));
        return List.of(request.database()
                .flatMap(address -> pipeline.slot().map(slot -> SynchronizedStandbys.explain(stall, address, slot)))
                .orElse(stall));
    }

    private Optional<Supplier<Optional<?>>> ofSlot(BiFunction<DatabaseAddress, String, Supplier<Optional<?>>> reader) {
        return request.database().flatMap(address -> pipeline.slot().map(slot -> reader.apply(address, slot)));
    }

    private String suspects() {
        boolean registry = pipeline.settings().raw().keySet().stream().anyMatch(key -> key.endsWith("registry.url"));
        return pipeline.chain()
                        .heartbeats()
                        .flatMap(heartbeats -> heartbeats.filter().or(heartbeats::opaque))
                        .map(alias -> "whether transform " + alias + " drops heartbeats, ")
                        .orElse("")
                + (registry ? "the schema registry, " : "");
    }

    /** Reads a value that changes while a slot follows its server, even if that server is idle. Not thread-safe. */
    static final class ConfirmedPosition implements Supplier<Optional<?>> {

        /** Writes a commit record, which no client of a slot receives as a change or message. */
        private static final String ADVANCE_WAL = "SELECT pg_current_xact_id() WHERE NOT pg_is_in_recovery()";

        private static final String AT_END_OF_STANDBY = """
                SELECT pg_is_in_recovery() AND confirmed_flush_lsn >= pg_last_wal_replay_lsn()
                FROM pg_replication_slots WHERE slot_name = ?""";

        private static final int READS_PER_WRITE = 5;

        private final DatabaseAddress database;
        private final String slot;
        private final Supplier<Optional<?>> storedOffset;
        private int reads;

        /** A standby cannot write. At the end of its WAL, {@code storedOffset} stands in, which each heartbeat changes. */
        ConfirmedPosition(DatabaseAddress database, String slot, Supplier<Optional<?>> storedOffset) {
            this.database = database;
            this.slot = slot;
            this.storedOffset = storedOffset;
        }

        @Override
        public Optional<?> get() {
            try (Connection connection = database.connect()) {
                Optional<?> confirmed = new CatalogReader(connection).slot(slot).flatMap(ReplicationSlot::confirmed);
                if (reads++ % READS_PER_WRITE == 0) {
                    Sql.texts(connection, ADVANCE_WAL);
                }
                return Sql.isTrue(connection, AT_END_OF_STANDBY, slot) ? storedOffset.get() : confirmed;
            } catch (SQLException e) {
                throw new OperationException("Cannot read PostgreSQL at " + database + ": " + e.getMessage(), e);
            }
        }
    }
}
