package io.outboxcdc.monitor.upkeep;

import io.outboxcdc.client.inbox.InboxRetention;
import io.outboxcdc.client.upkeep.OutboxUpkeep;
import io.outboxcdc.client.upkeep.UpkeepStep;
import io.outboxcdc.health.metric.MaintenanceCounts;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.Configuration.UpkeepTarget;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.KeptSession;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.RetentionCheck;
import io.outboxcdc.service.Job;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import org.postgresql.ds.PGSimpleDataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** Runs maintenance for each database independently. A run can take long, so it never uses the sampling thread. Thread-safe. */
public final class UpkeepSchedule implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.upkeep");
    private static final String APPLICATION_NAME = "slot-monitor-upkeep";
    private static final int CONNECT_SECONDS = 10;

    /** Long enough for a first run with much to delete. Without a timeout, a hung server would stop maintenance forever. */
    private static final int ANSWER_SECONDS = 600;

    /** Goes by the role's name and not by its privileges, which can extend to another team's outbox. */
    private static final String INSTALLED_OUTBOXES = """
            SELECT n.nspname, c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE c.relkind IN ('r', 'p') AND current_user ~ 'outbox_maintenance$'
                AND pg_get_userbyid(%s) = regexp_replace(current_user, 'maintenance$', 'owner')
                AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = %s AND proname = (c.relname || '_delete_old')::name)
            ORDER BY 1, 2""".formatted(ownerSql("c"), Home.oidSql("c"));

    private final List<UpkeepTarget> targets;
    private final LetterCheck letters;
    private final BiPredicate<String, TableName> keepsRows;
    private final Map<String, MaintenanceCounts> counts = new ConcurrentHashMap<>();
    private final List<Job> jobs = new ArrayList<>();

    /**
     * Schedules nothing until {@link #start} is called.
     *
     * @param keepsRows whether an outbox of a database must keep all its rows for now
     */
    public UpkeepSchedule(Configuration configuration, BiPredicate<String, TableName> keepsRows) {
        this.keepsRows = keepsRows;
        this.targets = configuration.upkeeps();
        targets.forEach(target -> counts.put(target.database(), MaintenanceCounts.NONE));
        this.letters = new LetterCheck(configuration);
    }

    /** Runs the first rounds at once. */
    public void start() {
        for (UpkeepTarget target : targets) {
            KeptSession session = new KeptSession(
                    PostgresUrl.parse(target.jdbcUrl(), Map.of()),
                    () -> dataSource(target).getConnection());
            jobs.add(Job.every(APPLICATION_NAME, target.interval(), () -> round(target, session), session::close));
        }
    }

    /** The outcomes of the runs, by database. */
    public Map<String, MaintenanceCounts> counts() {
        return Map.copyOf(counts);
    }

    /** Stops the schedule. A running step either commits or rolls back. */
    @Override
    public void close() {
        jobs.forEach(Job::close);
    }

    private void round(UpkeepTarget target, KeptSession session) throws InterruptedException {
        try {
            try {
                outboxes(target, session);
            } finally {
                inbox(target);
            }
            counts.computeIfPresent(target.database(), (name, before) -> before.afterDone());
        } catch (SQLException | RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            String why = String.valueOf(e.getMessage());
            LOG.warn("The {} failed: {}", target, why);
            counts.computeIfPresent(target.database(), (name, before) -> before.afterFailed(why));
        }
    }

    /** Maintains each outbox. An outbox that fails must not keep the others from getting their partitions. */
    private void outboxes(UpkeepTarget target, KeptSession session) throws SQLException, InterruptedException {
        List<TableName> tables = new ArrayList<>(target.outboxes());
        if (tables.isEmpty()) {
            session.use(connection -> tables.addAll(installedOutboxes(connection)));
        }
        SQLException failure = null;
        for (TableName table : tables) {
            try {
                session.use(connection -> outbox(connection, target, table));
            } catch (SQLException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static List<TableName> installedOutboxes(Connection connection) throws SQLException {
        List<TableName> found =
                Sql.list(connection, INSTALLED_OUTBOXES, row -> new TableName(row.getString(1), row.getString(2)));
        return found.isEmpty() ? List.of(TableName.OUTBOX) : found;
    }

    private void outbox(Connection connection, UpkeepTarget target, TableName table)
            throws SQLException, InterruptedException {
        letters.run(connection, target.database(), table);
        List<UpkeepStep> steps = keepsRows.test(target.database(), table)
                ? OutboxUpkeep.roundWithoutRetention(connection, table)
                : OutboxUpkeep.round(connection, table);
        for (UpkeepStep step : steps) {
            if (step.kind() == UpkeepStep.Kind.KEPT) {
                // Only a debug message, because it repeats in every run and outbox_partition records it too.
                LOG.debug("The {}: {}", target, step);
            } else {
                LOG.info("The {}: {}", target, step);
            }
        }
        // This counts as a failure, because nothing else would alert while the outbox grows.
        Optional<Problem> unaudited = new RetentionCheck(connection, table).missingAudit();
        if (unaudited.isPresent()) {
            throw new SQLException(
                    unaudited.get().cause() + ". " + unaudited.get().fix());
        }
    }

    private static void inbox(UpkeepTarget target) throws SQLException {
        for (String consumer : target.inboxConsumers()) {
            long forgotten = InboxRetention.of(dataSource(target), consumer, target.inboxWindow(), target.inbox())
                    .forget();
            if (forgotten > 0) {
                LOG.info("The {}: deleted {} claims of consumer {}", target, forgotten, consumer);
            }
        }
    }

    private static PGSimpleDataSource dataSource(UpkeepTarget target) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(target.jdbcUrl());
        source.setUser(target.user());
        if (!target.password().isEmpty()) {
            source.setPassword(target.password());
        }
        source.setApplicationName(APPLICATION_NAME);
        source.setConnectTimeout(CONNECT_SECONDS);
        source.setLoginTimeout(CONNECT_SECONDS);
        source.setSocketTimeout(ANSWER_SECONDS);
        source.setTcpKeepAlive(true);
        // A pooler would keep server-side prepared statements.
        source.setPrepareThreshold(0);
        return source;
    }
}
