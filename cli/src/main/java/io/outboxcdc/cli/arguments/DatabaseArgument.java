package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.arguments.ConnectionSettings.Setting;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.PostgresUrl;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The database that a command works on. */
public final class DatabaseArgument {
    private static final String KEY = "jdbc.url";

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--jdbc-url",
            paramLabel = "URL",
            description =
                    "Database, as a JDBC or postgresql:// URL (default: JDBC_URL). PGUSER, PGPASSWORD and other libpq variables apply.")
    private @Nullable String jdbcUrl;

    /** Whether a flag, the environment or the configuration file names a database. A Unix socket in PGHOST is meant for psql. */
    public boolean isGiven() {
        boolean socket =
                Invocation.environment(command).getOrDefault("PGHOST", "").startsWith("/");
        return setting()
                .filter(url -> !(socket && url.value().equals("postgresql://")))
                .isPresent();
    }

    /** Throws {@link UsageError} if the URL is missing or invalid. */
    public DatabaseAddress address() {
        String missing = ConnectionSettings.missing(Endpoint.JDBC_URL, KEY) + " This command needs PostgreSQL.";
        return address(command, setting().orElseThrow(() -> new UsageError(missing)));
    }

    /** The database, if one is given. */
    public Optional<DatabaseAddress> optional() {
        return isGiven() ? Optional.of(address()) : Optional.empty();
    }

    /** The database of a running command, for its other arguments. */
    static Optional<DatabaseAddress> of(CommandSpec running) {
        DatabaseArgument argument = new DatabaseArgument();
        argument.command = running;
        argument.jdbcUrl = running.commandLine().getParseResult().matchedOptionValue("--jdbc-url", null);
        return running.findOption("--jdbc-url") == null ? Optional.empty() : argument.optional();
    }

    /** Parses the URL of a command that accepts the database only as a flag. */
    public static DatabaseAddress address(@Nullable CommandSpec command, String jdbcUrl) {
        return address(command, new Setting("--jdbc-url", jdbcUrl));
    }

    /** Parses the URL of a further database, given by this flag. */
    public static DatabaseAddress address(@Nullable CommandSpec command, String flag, String jdbcUrl) {
        return address(command, new Setting(flag, jdbcUrl));
    }

    private static DatabaseAddress address(@Nullable CommandSpec command, Setting setting) {
        Map<String, String> libpq = new HashMap<>(Invocation.environment(command));
        ConnectionSettings.find(command, "PGUSER", "jdbc.user").ifPresent(user -> libpq.put("PGUSER", user));
        ConnectionSettings.find(command, "PGPASSWORD", "jdbc.password")
                .ifPresent(password -> libpq.put("PGPASSWORD", password));
        try {
            PostgresUrl url = PostgresUrl.parse(setting.value(), libpq);
            // Ask for the primary, or the driver would take the first host that answers, even a standby.
            return new DatabaseAddress(
                    url.servers().size() > 1 ? url.withDefault("targetServerType", "preferPrimary") : url);
        } catch (IllegalArgumentException e) {
            throw new UsageError(setting.source() + ": " + e.getMessage());
        }
    }

    private Optional<Setting> setting() {
        return ConnectionSettings.find(command, jdbcUrl, Endpoint.JDBC_URL, KEY);
    }
}
