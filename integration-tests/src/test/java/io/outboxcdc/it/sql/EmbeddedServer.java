package io.outboxcdc.it.sql;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.awaitility.core.ConditionTimeoutException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.awaitility.Awaitility.await;

/**
 * An embedded PostgreSQL that has ended when {@link #close} returns. The library waits five seconds for a fast shutdown and
 * only logs a failure, and a fast shutdown that arrives during crash recovery can hang.
 */
public final class EmbeddedServer implements AutoCloseable {

    private static final Duration FAST_SHUTDOWN = Duration.ofSeconds(15);
    private static final Duration IMMEDIATE_SHUTDOWN = Duration.ofMinutes(1);

    private final EmbeddedPostgres postgres;
    private final ProcessHandle postmaster;

    private EmbeddedServer(EmbeddedPostgres postgres, ProcessHandle postmaster) {
        this.postgres = postgres;
        this.postmaster = postmaster;
    }

    public static EmbeddedServer start(EmbeddedPostgres.Builder builder) throws IOException {
        List<Path> data = new ArrayList<>();
        EmbeddedPostgres postgres = builder.setDataDirectoryCustomizer(folder -> data.add(folder.toPath()))
                .start();
        // The library's own process is pg_ctl.
        String pid = Files.readAllLines(data.get(0).resolve("postmaster.pid")).get(0);
        EmbeddedServer server = new EmbeddedServer(
                postgres, ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow());
        // For servers that run until the JVM exits, when the library's hook requests the fast shutdown.
        Runtime.getRuntime().addShutdownHook(new Thread(server::finishShutdown));
        return server;
    }

    public int port() {
        return postgres.getPort();
    }

    public String jdbcUrl(String user, String database) {
        return postgres.getJdbcUrl(user, database);
    }

    @Override
    public void close() throws IOException {
        postgres.close();
        finishShutdown();
    }

    private void finishShutdown() {
        try {
            awaitEnd(FAST_SHUTDOWN);
        } catch (ConditionTimeoutException e) {
            requestImmediateShutdown();
            awaitEnd(IMMEDIATE_SHUTDOWN);
        }
    }

    /** Unlike SIGKILL, it also ends the children and frees the shared memory. */
    private void requestImmediateShutdown() {
        try {
            new ProcessBuilder("sh", "-c", "kill -QUIT " + postmaster.pid()).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitEnd(Duration atMost) {
        await("the end of PostgreSQL process " + postmaster.pid())
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .atMost(atMost)
                .until(() -> hasEnded(postmaster));
    }

    /** A zombie counts as alive, but has no command line. */
    static boolean hasEnded(ProcessHandle process) {
        return !process.isAlive() || process.info().commandLine().isEmpty();
    }
}
