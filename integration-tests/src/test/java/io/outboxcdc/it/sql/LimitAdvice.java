package io.outboxcdc.it.sql;

import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.monitor.SlotMonitor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.awaitility.Awaitility.await;

/** What the monitor advises to a person whose server lets slots fill the disk. */
public final class LimitAdvice {

    private static final Pattern STATEMENTS =
            Pattern.compile("(ALTER SYSTEM SET [^;]+); (SELECT pg_reload_conf\\(\\))");
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(5);

    private LimitAdvice() {}

    /** The statements that set {@code max_slot_wal_keep_size}, as soon as the monitor of one database gives them. */
    public static List<String> of(SlotMonitor monitor) {
        Matcher advice = STATEMENTS.matcher("");
        await().atMost(LONG_ENOUGH).until(() -> advice.reset(preflight(monitor)).find());
        return List.of(advice.group(1), advice.group(2));
    }

    private static String preflight(SlotMonitor monitor) throws IOException {
        return TestMonitors.detail(monitor.url()).at("/databases/0/preflight").toString();
    }
}
