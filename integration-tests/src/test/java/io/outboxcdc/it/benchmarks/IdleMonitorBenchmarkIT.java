package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What an idle monitor asks of PostgreSQL, beside the last release's. Each is installed as its README says, and has audited the
 * outbox's rows. Both stacks run the current plugin, whose statements are not counted.
 */
@Tag("benchmark")
@RequiresProgram({"git", "tar", "mvn"})
class IdleMonitorBenchmarkIT {

    /** A week at two events a second. */
    private static final int ROWS = Integer.getInteger("monitor.rows", 1_200_000);

    private static final int BATCH = 10_000;
    private static final String ROLES = "outbox_(?:monitor|maintenance|recovery)";
    private static final String EVENTS = """
            INSERT INTO outbox (aggregate_type, aggregate_id, payload)
            SELECT 'order', n %% 1000, to_jsonb(repeat('x', 238)) FROM generate_series(1, %d) n""";
    private static final String WORK =
            "SELECT sum(%s)::bigint FROM pg_stat_statements WHERE pg_get_userbyid(userid) ~ '" + ROLES + "'";

    /** The counts are by role and application name. */
    private record Load(int seconds, Map<String, Long> statements, Map<String, Long> logins, long pages, long millis) {

        double statementsPerSecond() {
            return statements.values().stream().mapToDouble(Long::doubleValue).sum() / seconds;
        }

        long pagesPerSecond() {
            return pages / seconds;
        }
    }

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    @Test
    void anIdleMonitorSendsFewStatementsAndKeepsItsSessions() throws Exception {
        // Each period is that of the release's slowest job, apart from the recovery's checks, which log in every ten
        // minutes.
        Load ours = measure(TestHome.path(), 180);
        Load released = measure(ReleasedBuild.V0_12_0.home(), 60);

        assertThat(ours.logins().keySet()).isSubsetOf("outbox_recovery");
        assertThat(ours.statementsPerSecond()).isLessThan(released.statementsPerSecond() / 3);
        assertThat(ours.pagesPerSecond()).isLessThan(released.pagesPerSecond());
    }

    private Load measure(Path home, int seconds) throws Exception {
        try (LocalStack stack = LocalStack.start(TestHome.options(), StartupProgress.SILENT)) {
            OutboxTable outbox = new OutboxTable(stack.postgres());
            StackProcess postgres = stack.postgresProcess().orElseThrow();
            outbox.execute("ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements");
            postgres.stop();
            postgres.start();
            outbox.execute("CREATE EXTENSION pg_stat_statements; CREATE ROLE shop_app");

            try (LoggedProcess monitor = install(home, stack)) {
                monitor.awaitUntil(() -> number(outbox, "count(*) FROM outbox_audit_mark") > 0);
                for (int written = 0; written < ROWS; written += BATCH) {
                    outbox.execute(EVENTS.formatted(Math.min(BATCH, ROWS - written)));
                }
                outbox.execute("VACUUM ANALYZE");
                await().atMost(Duration.ofMinutes(15))
                        .pollInterval(Duration.ofSeconds(2))
                        .until(() -> number(outbox, "max(verified) FROM outbox_audit_mark") == ROWS);

                Load load = count(outbox, postgres.log(), seconds);
                System.out.printf(
                        "%s, %d rows: %.1f statements/s, %d pages/s; %s%n",
                        home, ROWS, load.statementsPerSecond(), load.pagesPerSecond(), load);
                return load;
            }
        }
    }

    /** Takes the README's steps, and returns the monitor. */
    private LoggedProcess install(Path home, LocalStack stack) throws Exception {
        boolean released = !home.equals(TestHome.path());
        Map<String, String> admin = new HashMap<>(TestStacks.environment(stack));
        Map<String, String> service = new HashMap<>();
        admin.put("OUTBOX_DB_PASSWORD", stack.cdcPassword());
        if (released) {
            for (String login : new String[] {"MONITOR", "MAINTENANCE", "RECOVERY"}) {
                admin.put("OUTBOX_" + login + "_PASSWORD", "secret-of-" + login);
            }
            service.putAll(admin);
            service.putAll(Map.of("JDBC_URL", TestStacks.jdbcUrl(stack.postgres()), "PGUSER", "outbox_monitor"));
        }
        String passwords = released ? "--set-passwords" : "--secrets-dir=" + folder;
        Path outboxctl = home.resolve("outboxctl");
        Outboxctl.startScript(outboxctl, admin, "schema", "apply", "--name=outbox", "--writer=shop_app", passwords)
                .expect(0, SOON);
        stack.connect().put("outbox", ConnectorVariant.json(ShippedConnector.withVariables(home, "OUTBOX_")));
        await().atMost(SOON).until(() -> new OutboxTable(stack.postgres()).slotIsRead("outbox"));

        String file = released ? "" : " outbox-monitor.properties";
        service.put("MONITOR", home.resolve("slot-monitor").toString());
        return LoggedProcess.start(
                folder, service, "sh", "-c", "exec \"$MONITOR\"" + file + " --port 0 --wal-volume 50GB");
    }

    private static Load count(OutboxTable outbox, Path log, int seconds) throws Exception {
        for (String setting : new String[] {
            "log_line_prefix = '%u %a: '",
            "log_statement = 'all'",
            "log_connections = on",
            "pg_stat_statements.track_planning = on"
        }) {
            outbox.execute("ALTER SYSTEM SET " + setting);
        }
        outbox.execute("SELECT pg_reload_conf()");
        // The audit runs a few more rounds before it finds the outbox idle.
        Thread.sleep(Duration.ofSeconds(45));

        outbox.execute("SELECT pg_stat_statements_reset()");
        int start = Files.readString(log).length();
        Thread.sleep(Duration.ofSeconds(seconds));
        String logged = Files.readString(log).substring(start);
        Files.writeString(Path.of("target", "idle-monitor-" + seconds + "s.log"), logged);
        return new Load(
                seconds,
                matches(logged, "(?m)^(" + ROLES + " .*?): LOG:  (?:execute|statement)"),
                matches(logged, "connection authorized: user=(" + ROLES + ")"),
                outbox.number(WORK.formatted("shared_blks_hit + shared_blks_read")),
                outbox.number(WORK.formatted("total_plan_time + total_exec_time")));
    }

    private static Map<String, Long> matches(String log, String regex) {
        return Pattern.compile(regex)
                .matcher(log)
                .results()
                .collect(groupingBy(match -> match.group(1), TreeMap::new, counting()));
    }

    /** The releases keep their tables in different schemas. */
    private static long number(OutboxTable outbox, String query) throws Exception {
        String schema = outbox.text("SELECT coalesce(to_regnamespace('outbox_cdc')::text, 'public')");
        return outbox.number("SELECT " + query.replace("FROM ", "FROM " + schema + "."));
    }
}
