package io.outboxcdc.demo.local;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.monitor.alert.Receiver;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Runs the slot monitor of a local pipeline in this process, from an ordinary configuration file. */
public final class LocalMonitor {

    private static final String ROLE = "outbox_monitor";
    private static final String PASSWORD = "OUTBOX_MONITOR_PASSWORD";
    private static final String TOKEN = "OUTBOX_MONITOR_TOKEN";

    private LocalMonitor() {}

    /** Starts the monitor and prints its URL. A failure is printed and does not affect the pipeline. Alerts go to {@code err}. */
    public static Optional<SlotMonitor> start(
            LocalStack stack, int port, boolean audit, PrintWriter told, PrintWriter err) {
        try {
            String token = secret();
            SlotMonitor monitor = start(stack, port, audit, token, new TerminalReceiver(err));
            // A browser does not send the fragment, so the token reaches no log.
            told.println("MONITOR_PAGE=" + monitor.url() + "#token=" + token);
            told.println("MONITOR_URL=" + monitor.url());
            return Optional.of(monitor);
        } catch (IOException e) {
            err.println("The slot monitor failed to start: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static SlotMonitor start(LocalStack stack, int port, boolean audit, String token, Receiver alerts)
            throws IOException {
        Path folder = Files.createDirectories(stack.workFolder().resolve("monitor"));
        PostgresAddress login =
                stack.postgresProcess().isPresent() ? loginOfItsOwn(stack.postgres()) : stack.postgres();
        Path file = folder.resolve("monitor.properties");
        Files.writeString(
                file, settings(stack, port, login, folder) + (audit ? "" : "database.local.audit.enabled=off\n"));
        try {
            Configuration configuration =
                    ConfigurationReader.read(file, Map.of(PASSWORD, login.password(), TOKEN, token), AlertRule.names());
            return SlotMonitor.start(configuration, alerts);
        } catch (ConfigurationException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String settings(LocalStack stack, int port, PostgresAddress login, Path folder) {
        String diskOfTheWal = stack.postgresProcess().isPresent()
                ? "database.local.wal.path=" + stack.workFolder().resolve("postgres") + "\n"
                : "";
        return """
                sample.interval=1s
                http.port=%d
                http.token=${env:%s}
                state.file=%s
                databases=local
                database.local.jdbc.url=jdbc:postgresql://%s:%d/%s
                database.local.user=%s
                database.local.password=${env:%s}
                database.local.slots=outbox,*
                database.local.slot.outbox.connector=local/%s
                connect.clusters=local
                connect.local.url=%s
                connect.local.kafka.bootstrap.servers=%s
                """.formatted(
                                port,
                                TOKEN,
                                folder.resolve("state.json"),
                                login.host(),
                                login.port(),
                                login.database(),
                                login.user(),
                                PASSWORD,
                                OutboxPipeline.CONNECTOR,
                                stack.connectUrl(),
                                stack.bootstrapServers())
                + diskOfTheWal;
    }

    /** Sets a password for this run on the monitor's role, which the scripts created. */
    private static PostgresAddress loginOfItsOwn(PostgresAddress superuser) throws IOException {
        String password = secret();
        try (Connection connection = superuser.connect()) {
            Sql.execute(connection, "ALTER ROLE " + ROLE + " PASSWORD '" + password + "'");
        } catch (SQLException e) {
            throw new IOException("cannot set the password of role " + ROLE + ": " + e.getMessage(), e);
        }
        return new PostgresAddress(superuser.host(), superuser.port(), superuser.database(), ROLE, password);
    }

    private static String secret() {
        return UUID.randomUUID().toString().replace("-", "");
    }
}
