package io.outboxcdc.health.read;

import io.outboxcdc.health.read.Capabilities.Source;
import io.outboxcdc.health.state.OpenWriter;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.Promotion;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.ServerFacts.StandbySlot;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.pipeline.postgres.slot.SlotHarms;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.pipeline.postgres.slot.SynchronousCommits;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One sample of one server. */
record ServerReading(OutboxStores stores, DatabaseTarget target, Replies replies, Capabilities capabilities) {

    private static final String UNDEFINED_FILE = "58P01";

    /** @param clockOffset how far this machine's clock is ahead of the server's */
    record Result(ServerFacts facts, ServerIdentity identity, Duration clockOffset) {}

    /** What one row says about the whole server. */
    private record Resources(
            ServerSettings settings, SynchronousCommits commits, WalReading wal, List<OpenWriter> writers) {}

    Result read(Publications source, Map<String, OutboxFacts> outboxes, Optional<Reading<RelayFacts>> relay)
            throws SQLException {
        Connection connection = connection();
        int version = connection.getMetaData().getDatabaseMajorVersion();
        if (version < ServerSql.MIN_VERSION) {
            throw new SQLException("the server is PostgreSQL " + version + ", and 14 or newer is needed");
        }
        capabilities.probe(connection);
        // Read the registrations first, so that a fault is never attributed to the registration that repaired it.
        Map<String, SlotRegistration> registered = registered(source);
        // Read the slots before the end of the WAL, so that none appears to be past it.
        List<VacuumHorizon> horizons = new ArrayList<>();
        List<SlotFacts> rows = slots(horizons);
        replies.retain(rows.stream().map(SlotFacts::name).collect(Collectors.toSet()));

        Resources resources = resources();
        Map<String, PublicationFacts> publications = source.read(stores, resources.settings(), rows);
        Map<String, AuditFacts> audits = audits(source);
        RowMapper<Result> result = row -> {
            Duration clockOffset =
                    Duration.between(row.getObject("time", OffsetDateTime.class).toInstant(), Instant.now());
            Lsn head = Lsn.parse(row.getString("head"));

            ServerFacts facts = new ServerFacts(
                    version,
                    row.getString("system_identifier"),
                    row.getObject("started", OffsetDateTime.class).toInstant(),
                    row.getInt("timeline"),
                    promotion(row.getInt("timeline")),
                    row.getBoolean("in_recovery"),
                    head,
                    Lsn.parse(row.getString("flushed")),
                    Lsn.parse(row.getString("checkpoint")),
                    resources.settings(),
                    resources.wal().wal(),
                    logicalSlots(rows),
                    rows.stream()
                            .collect(Collectors.toMap(
                                    SlotFacts::name, slot -> slot, (first, last) -> last, TreeMap::new)),
                    resources.wal().holders(rows, head),
                    resources.writers(),
                    standbys(row.getString("standby_slots"), rows),
                    List.of(),
                    publications,
                    outboxes,
                    registered,
                    audits,
                    relay,
                    new SlotHarms(resources.commits(), List.copyOf(horizons)));
            return new Result(
                    facts,
                    new ServerIdentity(facts.started(), facts.inRecovery(), connection.getCatalog()),
                    clockOffset);
        };
        return Sql.list(connection, ServerSql.server(capabilities), result).getFirst();
    }

    private Connection connection() {
        return stores.connection();
    }

    private Resources resources() throws SQLException {
        String query = "SELECT *, %s AS has_writers FROM (%s) AS settings, (%s) AS commits, (%s) AS wal"
                .formatted(ServerSql.HAS_WRITERS, ServerSettings.SQL, SlotHarms.COMMITS, WalReading.sql(capabilities));
        RowMapper<Resources> resources = row -> {
            ServerSettings settings = ServerSettings.of(row);
            return new Resources(
                    settings,
                    SlotHarms.commits(row, connection()),
                    WalReading.of(row, target, settings),
                    row.getBoolean("has_writers") ? writers() : List.of());
        };
        return Sql.list(connection(), query, resources).getFirst();
    }

    private Map<String, SlotRegistration> registered(Publications source) throws SQLException {
        Map<String, SlotRegistration> slots = new HashMap<>();
        for (ExpectedSlot expected : target.slots()) {
            OutboxStore store = stores.of(source.table(expected));
            Optional<SlotRegistration> found = SlotRegistrations.read(store.slots(), expected.slot());
            if (found.isPresent()) {
                slots.put(expected.slot(), found.get().with(ServiceReport.read(store, expected.slot())));
            }
        }
        return slots;
    }

    private Map<String, AuditFacts> audits(Publications source) throws SQLException {
        Map<String, AuditFacts> audits = new HashMap<>();
        for (ExpectedSlot slot : target.slots()) {
            audits.put(
                    slot.slot(),
                    source.isTableFree(slot)
                            ? AuditFacts.notAudited(AuditFacts.TABLE_FREE)
                            : AuditReading.read(stores, source.tables(slot), slot.slot()));
        }
        return audits;
    }

    private Optional<Promotion> promotion(int timeline) throws SQLException {
        RowMapper<Promotion> mapper = row -> new Promotion(Lsn.parse(row.getString(1)), row.getDouble(2));
        return timeline == 1 || !capabilities.has(Source.WAL_FILES) || !capabilities.has(Source.CONTROL_FILE)
                ? Optional.empty()
                : Sql.first(connection(), ServerSql.PROMOTION, mapper, timeline);
    }

    /** Also adds the slots' horizons to the list. */
    private List<SlotFacts> slots(List<VacuumHorizon> horizons) throws SQLException {
        Object expected = target.slots().stream().map(ExpectedSlot::slot).toArray(String[]::new);
        RowMapper<SlotFacts> slot = row -> {
            VacuumHorizon.of(row).ifPresent(horizons::add);
            return SlotRows.read(row, replies);
        };
        String query = ServerSql.slots(capabilities);
        try {
            return Sql.list(connection(), query, slot, expected);
        } catch (SQLException e) {
            if (!UNDEFINED_FILE.equals(e.getSQLState())) {
                throw e;
            }
            // A dropped slot stays listed until the removal of its folder is on disk, so a plain retry could fail too.
            Object withoutSpillFiles = new String[0];
            return Sql.list(connection(), query, slot, withoutSpillFiles);
        }
    }

    /** The logical slots of this database. */
    private Map<String, SlotFacts> logicalSlots(List<SlotFacts> rows) throws SQLException {
        String database = connection().getCatalog();
        return rows.stream()
                .filter(row -> row.slot().logical() && row.slot().database().equals(database))
                .collect(Collectors.toMap(SlotFacts::name, row -> row, (first, last) -> last));
    }

    private static List<StandbySlot> standbys(String setting, List<SlotFacts> rows) {
        return Stream.of(setting.split(","))
                .map(name -> name.strip().replace("\"", ""))
                .filter(name -> !name.isEmpty())
                .map(name -> new StandbySlot(
                        name,
                        rows.stream().anyMatch(row -> row.name().equals(name)),
                        rows.stream().anyMatch(row -> row.name().equals(name) && row.active())))
                .toList();
    }

    private List<OpenWriter> writers() throws SQLException {
        return Sql.list(
                connection(),
                ServerSql.WRITERS,
                row -> new OpenWriter(
                        row.getBoolean("prepared"),
                        row.getString("id"),
                        row.getString("xid"),
                        row.getDouble("seconds"),
                        row.getString("owner"),
                        row.getString("idle") == null
                                ? OptionalDouble.empty()
                                : OptionalDouble.of(row.getDouble("idle")),
                        Optional.ofNullable(row.getString("statement"))));
    }
}
