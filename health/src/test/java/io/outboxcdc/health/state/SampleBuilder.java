package io.outboxcdc.health.state;

import io.outboxcdc.health.state.ExcludedRows.ComparedRows;
import io.outboxcdc.health.state.PublicationFacts.OutboxWrites;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.ServerFacts.StandbySlot;
import io.outboxcdc.health.state.ServerFacts.Wal;
import io.outboxcdc.health.state.SlotFacts.Decoding;
import io.outboxcdc.health.state.SlotFacts.SlotIdentity;
import io.outboxcdc.health.state.SlotFacts.Walsender;
import io.outboxcdc.health.state.SlotMemory.PublicationId;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.connect.offset.RecoveryProgress;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.pipeline.postgres.slot.SlotHarms;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskCode;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** A healthy sample, in which a test makes one thing wrong. */
public final class SampleBuilder {

    public static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    static final long MB = 1024 * 1024;
    static final ExpectedSlot EXPECTED = new ExpectedSlot(
            "shop",
            "outbox",
            "outbox",
            "public.outbox",
            Optional.of(new ConnectorRef("main", "outbox")),
            false,
            Optional.empty(),
            Set.of());

    private long head = 1000 * MB;
    private boolean released;
    private WalCleanup cleanup = WalCleanup.WORKING;
    private double connected;
    private double flushLag;
    private boolean slotThere = true;
    private boolean active = true;
    private String walStatus = "reserved";
    private Optional<String> invalidation = Optional.empty();
    private boolean failover;
    private long confirmedBehind;
    private boolean beingCreated;
    private long restartBehind;
    private OptionalLong safeWalSize = OptionalLong.empty();
    private double replyAge = 1;
    private long unsent;
    private Optional<String> waitEvent = Optional.empty();
    private Optional<Decoding> decoding = Optional.empty();
    private long timeoutMillis = 60_000;
    private final List<StandbySlot> standbys = new ArrayList<>();
    private final List<OpenWriter> writers = new ArrayList<>();
    private Optional<Long> publicationOid = Optional.of(7L);
    private String systemIdentifier = "7000";
    private Instant started = NOW.minusSeconds(86_400);
    private long checkpointBehind;
    private int timeline = 1;
    private Optional<Promotion> promotion = Optional.empty();
    private boolean inRecovery;
    private boolean partitioned;
    private boolean viaRoot = true;
    private boolean covered = true;
    private String connectorState = "RUNNING";
    private String taskState = "RUNNING";
    private Optional<TaskFailure> failure = Optional.empty();
    private boolean connectorThere = true;
    private Optional<String> connectDown = Optional.empty();
    private Map<String, String> config = Map.of("heartbeat.action.query", "SELECT 1", "heartbeat.interval.ms", "1000");
    private OptionalLong offsetAgainstHead = OptionalLong.of(0);
    private SlotHarms harms = SlotHarms.NONE;
    private ExpectedSlot expected = EXPECTED;
    private Map<String, AuditFacts> audits = Map.of();
    private Optional<SlotRegistration> registered = Optional.empty();
    private Optional<Reading<KafkaFacts>> kafka = Optional.empty();
    private Optional<String> serverChange = Optional.empty();
    private Optional<Misdirection> misdirection = Optional.empty();
    private Duration standstill = Duration.ZERO;
    private int standbyWaits;
    private int writeWaits;
    private Optional<ExcludedRows> excluded = Optional.empty();
    private TimeLag lag = new TimeLag(0, false);
    private OptionalLong diskFree = OptionalLong.empty();
    private long walBytes = 64 * MB;
    private OptionalLong slotLimit = OptionalLong.empty();
    private boolean connectionsTaken;
    private long maxWalBytes = 32 * MB;
    private Optional<Set<String>> published = Optional.of(Set.of("outbox"));
    private boolean publicationYounger;
    private Optional<Integer> offsetTimeline = Optional.empty();
    private Optional<String> offsetSlot = Optional.empty();
    private boolean configured;
    private Cadence cadence = Cadence.CONTINUOUS;
    private Optional<Instant> offsetTime = Optional.empty();
    private long archiverHolds;
    private long standbyHolds;
    private boolean offsetUnreadable;
    private int walsenderPid = 100;
    private boolean headUnreadable;
    private boolean beingDecoded;
    private Optional<Mismatch> before = Optional.empty();
    private Optional<String> rowFilter = Optional.empty();
    private Optional<String> unlogged = Optional.empty();
    private Optional<Lsn> writtenWhenReaderLeft = Optional.empty();
    private Set<String> accepted = Set.of();
    private Optional<OutboxWrites> writes = Optional.empty();
    private Optional<RecoveryProgress> recovery = Optional.empty();
    private String publication = "outbox";
    private Map<String, OutboxFacts> outboxes = Map.of();

    /** Everything is well. */
    public static SampleBuilder healthy() {
        return new SampleBuilder();
    }

    /** So much more WAL was written. */
    public SampleBuilder wroteMore(long bytes) {
        head += bytes;
        return this;
    }

    public SampleBuilder slotMissing() {
        slotThere = false;
        return this;
    }

    /** The slot has no reader. */
    public SampleBuilder inactive() {
        active = false;
        return this;
    }

    public SampleBuilder walStatus(String status) {
        walStatus = status;
        return this;
    }

    SampleBuilder invalidated(String reason) {
        invalidation = Optional.of(reason);
        return this;
    }

    SampleBuilder failover() {
        failover = true;
        return this;
    }

    public SampleBuilder beingCreated() {
        beingCreated = true;
        return this;
    }

    /** The reader has not confirmed so much. */
    public SampleBuilder unconfirmed(long bytes) {
        confirmedBehind = bytes;
        restartBehind = Math.max(restartBehind, bytes);
        offsetAgainstHead = OptionalLong.of(-bytes);
        return this;
    }

    /** The slot holds so much, whatever its reader has confirmed. */
    public SampleBuilder retained(long bytes) {
        restartBehind = bytes;
        return this;
    }

    public SampleBuilder safeWalSize(long bytes) {
        safeWalSize = OptionalLong.of(bytes);
        return this;
    }

    SampleBuilder replyAge(double seconds) {
        replyAge = seconds;
        return this;
    }

    public SampleBuilder walSenderTimeout(long millis) {
        timeoutMillis = millis;
        return this;
    }

    public SampleBuilder unsent(long bytes) {
        unsent = bytes;
        return this;
    }

    /** The server works for the reader. */
    public SampleBuilder beingDecoded() {
        beingDecoded = true;
        return unsent(Math.max(1, unsent));
    }

    public SampleBuilder waitEvent(String name) {
        waitEvent = Optional.of(name);
        return this;
    }

    SampleBuilder spilled(OptionalLong onDisk) {
        decoding = Optional.of(new Decoding(new SlotIdentity("", 0), 5 * MB, onDisk));
        return this;
    }

    /** The server has decoded so many transactions for the slot since then. */
    public SampleBuilder decoded(String since, long transactions) {
        decoding = Optional.of(new Decoding(new SlotIdentity(since, transactions), 0, OptionalLong.of(0)));
        return this;
    }

    SampleBuilder standby(String name, boolean present, boolean reads) {
        standbys.add(new StandbySlot(name, present, reads));
        return this;
    }

    /** A transaction that has written and is open for so long. */
    public SampleBuilder writer(double seconds) {
        writers.add(new OpenWriter(
                false, "4711", "900", seconds, "billing", OptionalDouble.of(seconds), Optional.of("INSERT")));
        return this;
    }

    public SampleBuilder indexBuild(double seconds) {
        writers.add(new OpenWriter(
                false, "4711", "900", seconds, "billing", OptionalDouble.empty(), Optional.of("CREATE INDEX")));
        return this;
    }

    SampleBuilder prepared(double seconds) {
        writers.add(new OpenWriter(true, "o'hara-7", "900", seconds, "", OptionalDouble.of(seconds), Optional.empty()));
        return this;
    }

    SampleBuilder publicationMissing() {
        publicationOid = Optional.empty();
        return this;
    }

    SampleBuilder publicationOid(long oid) {
        publicationOid = Optional.of(oid);
        return this;
    }

    /** The server is this one, so often promoted or restored. */
    public SampleBuilder server(String identifier, int history) {
        systemIdentifier = identifier;
        timeline = history;
        return this;
    }

    /** The server was promoted so long ago, so much before the end of its WAL. */
    public SampleBuilder promoted(int history, long bytesAgo, double secondsAgo) {
        timeline = history;
        promotion = Optional.of(new Promotion(new Lsn(head - bytesAgo), secondsAgo));
        return this;
    }

    /** The server is a standby. */
    public SampleBuilder inRecovery() {
        inRecovery = true;
        return this;
    }

    public SampleBuilder databaseStarted(Instant time) {
        started = time;
        return this;
    }

    /** The last checkpoint was so much before the end of the WAL. */
    public SampleBuilder checkpoint(long bytesAgo) {
        checkpointBehind = bytesAgo;
        return this;
    }

    /** The connector reads this one. */
    SampleBuilder publication(String name) {
        publication = name;
        return this;
    }

    /** The publication does not have the outbox. */
    public SampleBuilder publicationWithoutTable() {
        covered = false;
        return this;
    }

    /** The outbox has these partitions. */
    public SampleBuilder partitions(OutboxFacts.Partition... partitions) {
        outboxes = Map.of(
                "outbox",
                new OutboxFacts(
                        0,
                        0,
                        List.of(partitions),
                        OptionalDouble.empty(),
                        1,
                        Optional.empty(),
                        List.of(),
                        false,
                        Optional.empty()));
        return this;
    }

    public SampleBuilder partitionsAhead(double ratio) {
        outboxes = Map.of(
                "outbox",
                new OutboxFacts(
                        0,
                        0,
                        List.of(),
                        OptionalDouble.of(ratio),
                        1,
                        Optional.empty(),
                        List.of(),
                        false,
                        Optional.empty()));
        return this;
    }

    SampleBuilder partitionedWithoutRoot() {
        partitioned = true;
        viaRoot = false;
        return this;
    }

    SampleBuilder viaRootOff() {
        viaRoot = false;
        return this;
    }

    /** A comparison after a change has found so many events missing; 0 if there was no comparison yet. */
    SampleBuilder publicationChanged(long missing) {
        ComparedRows rows = new ComparedRows(100, false, 200, missing, "");
        excluded = Optional.of(new ExcludedRows(Set.of(), Optional.empty(), Optional.of(rows)));
        return this;
    }

    /** The connector and its task say so. Empty text stands for no task. */
    public SampleBuilder connector(String state, String task) {
        connectorState = state;
        taskState = task;
        return this;
    }

    /** A task that has failed for a reason that a restart can mend. */
    public SampleBuilder taskFailure(String cause) {
        taskState = "FAILED";
        Optional<TaskCode> code = TaskCode.of(cause);
        TaskFailure.Origin origin = code.isPresent() ? TaskFailure.Origin.CODED : TaskFailure.Origin.UPSTREAM;
        failure = Optional.of(new TaskFailure(cause, origin, code, Optional.empty(), true));
        return this;
    }

    /** Kafka does not answer the monitor. */
    public SampleBuilder kafkaDown() {
        return kafkaDown("Kafka does not answer: no answer");
    }

    public SampleBuilder kafkaDown(String error) {
        kafka = Optional.of(Reading.unknown(error));
        return this;
    }

    /** The newest heartbeat that Kafka has is of this time. */
    public SampleBuilder heartbeat(Instant time) {
        kafka = Optional.of(Reading.known(new KafkaFacts(Optional.of(time), 0, Map.of())));
        return this;
    }

    /** Kafka answers, no heartbeat was seen, and so many dead letters came at {@link #NOW}. */
    public SampleBuilder kafkaUp(long deadLetters) {
        kafka = Optional.of(Reading.known(new KafkaFacts(Optional.empty(), deadLetters, Map.of(NOW, deadLetters))));
        return this;
    }

    /** Kafka Connect cannot read the offset from Kafka. */
    public SampleBuilder offsetUnreadable() {
        offsetUnreadable = true;
        return this;
    }

    /** The process that serves the reader. */
    SampleBuilder walsenderPid(int pid) {
        walsenderPid = pid;
        return this;
    }

    /** What the sample before has shown of slot and connector. */
    public SampleBuilder after(Optional<Mismatch> mismatch) {
        before = mismatch;
        return this;
    }

    SampleBuilder unlogged(String table) {
        unlogged = Optional.of(table);
        return this;
    }

    /** When the reader left, the WAL ended so much before where it ends now. */
    public SampleBuilder writtenSinceReaderLeft(long bytes) {
        writtenWhenReaderLeft = Optional.of(new Lsn(head - bytes));
        return this;
    }

    SampleBuilder rowFilter(String condition) {
        rowFilter = Optional.of(condition);
        return this;
    }

    /** The cluster knows no such connector. */
    public SampleBuilder noConnector() {
        connectorThere = false;
        return this;
    }

    /** Kafka Connect does not answer. */
    public SampleBuilder connectDown(String reason) {
        connectDown = Optional.of(reason);
        return this;
    }

    /** The monitor's address of Connect or Kafka is another pipeline's. */
    public SampleBuilder misdirected(Misdirection wrong) {
        misdirection = Optional.of(wrong);
        return wrong.kind() == Misdirection.Kind.CONNECTOR ? connectDown(wrong.message()) : this;
    }

    public SampleBuilder inserts(InsertCount count) {
        outboxes = Map.of(
                "outbox",
                new OutboxFacts(
                        0,
                        0,
                        List.of(),
                        OptionalDouble.empty(),
                        1,
                        Optional.of(count),
                        List.of(),
                        false,
                        Optional.empty()));
        return this;
    }

    /** The connector's settings. */
    public SampleBuilder config(Map<String, String> settings) {
        config = settings;
        configured = true;
        return this;
    }

    /** How far the stored offset is beyond the end of the WAL; negative when it lies before it. */
    public SampleBuilder offsetAgainstHead(long bytes) {
        offsetAgainstHead = OptionalLong.of(bytes);
        return this;
    }

    /** The server did not answer any more when it was asked for the end of its WAL after the offset was read. */
    public SampleBuilder headUnreadable() {
        headUnreadable = true;
        return this;
    }

    /** Connect has stored none. */
    public SampleBuilder noOffset() {
        offsetAgainstHead = OptionalLong.empty();
        return this;
    }

    /** The slot was registered for upkeep when it stood so many bytes before the WAL's end. */
    public SampleBuilder registered(long bytesAgo) {
        return registered(bytesAgo, NOW);
    }

    /** The same, and when. */
    public SampleBuilder registered(long bytesAgo, Instant at) {
        registered = Optional.of(new SlotRegistration(
                new SlotRow("outbox", head - bytesAgo, at, false, 0, false, false, Optional.empty()), false));
        return this;
    }

    /** The registration says that events have to be sent again. */
    public SampleBuilder replayPending() {
        registered = registered.map(known -> new SlotRegistration(
                new SlotRow("outbox", known.position().position(), known.at(), true, 0, false, false, Optional.empty()),
                false));
        return this;
    }

    /** The database's label in the monitor's configuration. */
    public SampleBuilder database(String label) {
        expected = new ExpectedSlot(
                label, "outbox", "outbox", "public.outbox", EXPECTED.connector(), false, Optional.empty(), Set.of());
        return this;
    }

    public SampleBuilder harms(SlotHarms found) {
        harms = found;
        return this;
    }

    public SampleBuilder audit(AuditFacts facts) {
        audits = Map.of("outbox", facts);
        return this;
    }

    public SampleBuilder recoveryService(Optional<ServiceReport> report) {
        registered = registered.map(known -> known.with(report));
        return this;
    }

    /** A recovery is running. */
    public SampleBuilder recovering() {
        registered = registered.map(known -> new SlotRegistration(
                new SlotRow("outbox", known.position().position(), known.at(), true, 0, false, false, Optional.empty()),
                true));
        return this;
    }

    /** The monitor's address leads to another server than before. */
    public SampleBuilder serverChange(String what) {
        serverChange = Optional.of(what);
        return this;
    }

    /** For so long it has confirmed nothing. */
    public SampleBuilder standstill(Duration duration) {
        standstill = duration;
        return this;
    }

    SampleBuilder standbyWaits(int samples) {
        standbyWaits = samples;
        return this;
    }

    SampleBuilder writeWaits(int samples) {
        writeWaits = samples;
        return this;
    }

    public SampleBuilder cadence(Cadence other) {
        cadence = other;
        return this;
    }

    /** The commit time of the last transaction that the stored offset covers. */
    public SampleBuilder offsetTime(Instant time) {
        offsetTime = Optional.of(time);
        return this;
    }

    SampleBuilder lag(double seconds) {
        lag = new TimeLag(seconds, false);
        return this;
    }

    /** The WAL's disk has so much free, and so much WAL. */
    public SampleBuilder disk(long free, long wal) {
        diskFree = OptionalLong.of(free);
        walBytes = wal;
        return this;
    }

    public SampleBuilder slotLimit(long bytes) {
        slotLimit = OptionalLong.of(bytes);
        return this;
    }

    SampleBuilder connectionsTaken() {
        connectionsTaken = true;
        return this;
    }

    SampleBuilder maxWal(long bytes) {
        maxWalBytes = bytes;
        return this;
    }

    SampleBuilder publicationYoungerThanSlot() {
        publicationYounger = true;
        return this;
    }

    SampleBuilder archiverHolds(long bytes) {
        archiverHolds = bytes;
        return this;
    }

    /** The slot of a standby that is away holds so much. */
    public SampleBuilder standbyHolds(long bytes) {
        standbyHolds = bytes;
        return this;
    }

    SampleBuilder published(String... tables) {
        published = Optional.of(Set.of(tables));
        return this;
    }

    SampleBuilder accepting(String... codes) {
        accepted = Set.of(codes);
        return this;
    }

    public SampleBuilder inserted(long committed, long rolledBack) {
        writes = Optional.of(new OutboxWrites(committed + rolledBack, committed));
        return this;
    }

    public SampleBuilder recovered(long published, long events) {
        recovery = Optional.of(new RecoveryProgress(published, events));
        return this;
    }

    public SampleBuilder blocksCheckpoints() {
        cleanup = new WalCleanup(true, false, false);
        return waitEvent("ClientWrite");
    }

    public SampleBuilder taskTrace(String trace) {
        taskState = "FAILED";
        failure = TaskFailure.of(trace);
        return this;
    }

    public SampleBuilder released() {
        released = true;
        return inactive();
    }

    public SampleBuilder flushLag(double seconds, double connectedFor) {
        flushLag = seconds;
        connected = connectedFor;
        return this;
    }

    SlotFacts slot() {
        return new SlotFacts(
                "outbox",
                new ReplicationSlot(
                        "pgoutput",
                        "shop",
                        active ? Optional.of(walsenderPid) : Optional.empty(),
                        "",
                        ReplicationSlot.isLost(walStatus, invalidation.isPresent(), false),
                        failover,
                        false,
                        Optional.of(new Lsn(head - restartBehind)),
                        beingCreated ? Optional.empty() : Optional.of(new Lsn(head - confirmedBehind))),
                walStatus,
                safeWalSize,
                10,
                invalidation,
                false,
                false,
                active
                        ? Optional.of(new Walsender(
                                walsenderPid,
                                "10.0.0.1",
                                OptionalDouble.of(replyAge),
                                Optional.of(new Lsn(head - unsent)),
                                unsent,
                                waitEvent,
                                connected,
                                flushLag))
                        : Optional.empty(),
                decoding,
                released,
                OptionalDouble.empty());
    }

    ServerFacts server() {
        return new ServerFacts(
                17,
                systemIdentifier,
                started,
                timeline,
                promotion,
                inRecovery,
                new Lsn(head),
                new Lsn(head),
                new Lsn(head - checkpointBehind),
                settings(),
                new Wal(walBytes, 0, false, diskFree, OptionalLong.empty(), cleanup),
                slotThere ? Map.of("outbox", slot()) : Map.of(),
                slotThere ? Map.of("outbox", slot()) : Map.of(),
                holders(),
                writers,
                standbys,
                List.of(),
                Map.of("outbox", publicationFacts()),
                outboxes,
                registered.map(registration -> Map.of("outbox", registration)).orElse(Map.of()),
                audits,
                Optional.empty(),
                harms);
    }

    private List<Holder> holders() {
        Holder slot = new Holder(
                "outbox",
                Holder.Kind.LOGICAL_SLOT,
                active,
                slot().retainedBytes(new Lsn(head)),
                slot().heldBeforeConfirmBytes(),
                0);
        Holder archiver = new Holder("", Holder.Kind.ARCHIVER, false, archiverHolds, 0, 0);
        Holder standby = new Holder("berlin", Holder.Kind.PHYSICAL_SLOT, false, standbyHolds, 0, 0);
        return Stream.of(slot, archiver, standby)
                .sorted(Comparator.comparingLong(Holder::retainedBytes).reversed())
                .toList();
    }

    private ConnectorView connectorView() {
        if (connectDown.isPresent()) {
            return new ConnectorView.Unreachable(Reading.unknown(connectDown.get()));
        }
        if (!connectorThere) {
            return new ConnectorView.Absent();
        }
        Optional<ConnectorOffset> offset = offsetAgainstHead.isEmpty() ? Optional.empty() : Optional.of(storedOffset());
        Map<String, String> settings = new HashMap<>(config);
        settings.putIfAbsent("slot.name", "outbox");
        return new ConnectorView.Deployed(new ConnectorFacts(
                "outbox",
                "3.7.0.Final",
                new ReportedState(
                        "outbox",
                        RunState.of(connectorState),
                        "",
                        taskState.isEmpty()
                                ? List.of()
                                : List.of(new ReportedState.Task(0, RunState.of(taskState), "", "", failure))),
                settings,
                offsetUnreadable ? Reading.unknown("request timed out") : Reading.known(offset)));
    }

    private ConnectorOffset storedOffset() {
        Map<String, Object> values = new HashMap<>();
        OffsetKey.COMMIT.put(values, head + offsetAgainstHead.getAsLong());
        offsetTime.ifPresent(time -> OffsetKey.COMMIT_TIME.put(values, ChronoUnit.MICROS.between(Instant.EPOCH, time)));
        offsetTimeline.ifPresent(timeline -> OffsetKey.TIMELINE.put(values, timeline));
        offsetSlot.ifPresent(name -> OffsetKey.SLOT.put(values, name));
        recovery.ifPresent(list -> values.putAll(
                Map.of(OffsetKey.LIST_PUBLISHED.key, list.published(), OffsetKey.LIST_EVENTS.key, list.events())));
        return new ConnectorOffset(values);
    }

    /** A connector of this class, whose offset names timeline 1. */
    public SampleBuilder offsetWithTimeline(String connectorClass) {
        offsetTimeline = Optional.of(1);
        return config(Map.of("connector.class", connectorClass));
    }

    /** The offset says that it was read from this slot. */
    public SampleBuilder offsetOfSlot(String name) {
        offsetSlot = Optional.of(name);
        return this;
    }

    /** The sample. */
    public Observation build() {
        SlotMemory memory = new SlotMemory(
                true,
                Optional.of(NOW),
                Optional.empty(),
                Optional.empty(),
                NOW.minus(standstill),
                publicationOid.map(oid -> new PublicationId("7000", 1, oid)),
                standbyWaits,
                writeWaits,
                Optional.empty(),
                writtenWhenReaderLeft,
                before,
                Optional.empty(),
                false,
                Optional.empty(),
                excluded);
        return observation(Reading.known(server()), memory);
    }

    /** The sample of a database that cannot be read. */
    public Observation unreadable(String reason) {
        return observation(Reading.unknown(reason), SlotMemory.begin(NOW));
    }

    private Observation observation(Reading<ServerFacts> server, SlotMemory memory) {
        return new Observation(
                NOW,
                expected,
                server,
                connectorView(),
                headUnreadable ? Optional.empty() : Optional.of(new Lsn(head)),
                kafka,
                serverChange,
                beingDecoded,
                lag,
                memory,
                cadence,
                Optional.empty(),
                Retention.NONE,
                0,
                misdirection);
    }

    private ServerSettings settings() {
        return new ServerSettings(
                "logical", slotLimit, maxWalBytes, timeoutMillis, 0, 16 * MB, 10, 1, 10, 1, connectionsTaken);
    }

    PublicationFacts publicationFacts() {
        Pipeline assumed = Pipeline.withoutConnector("outbox", publication);
        Map<String, String> all = new HashMap<>(assumed.settings().raw());
        all.putAll(Map.of(
                "transforms",
                "outbox",
                "transforms.outbox.type",
                "OutboxRouter",
                "table.include.list",
                "public.outbox"));
        all.putAll(config);
        List<CatalogTable.Relation> relations = new ArrayList<>();
        relations.add(new CatalogTable.Relation(TableName.parse("outbox"), partitioned, true, covered));
        unlogged.ifPresent(
                name -> relations.add(new CatalogTable.Relation(TableName.parse(name), false, false, covered)));
        List<CatalogTable.Column> columns = Stream.of(
                        "id", "aggregate_type", "aggregate_id", "event_type", "payload", "headers")
                .map(name -> new CatalogTable.Column(name, "text", 'S', false, false, false, false, true))
                .toList();
        Catalog catalog = new Catalog(
                "shop",
                "UTF8",
                settings(),
                List.of(new CatalogTable(relations, columns, rowFilter, false, true, List.of(), false)),
                List.of(),
                publicationOid.map(
                        oid -> new Catalog.Publication(oid, List.of("insert"), viaRoot, published, publicationYounger)),
                Optional.empty(),
                Optional.empty(),
                List.of());
        return new PublicationFacts(
                configured ? Pipeline.of(all) : assumed,
                catalog,
                accepted,
                writes,
                ComparisonMark.Marks.NONE,
                PublicationChange.NONE,
                List.of());
    }
}
