package io.outboxcdc.monitor.config;

import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.HttpUrl;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.service.Values;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The flags that override an option of the file. */
public final class OptionFlags {

    private static final String WAL_VOLUME = "--wal-volume";
    private static final String PORT = "--port";
    private static final String WEBHOOK_URL = "--webhook-url";

    @CommandLine.Option(
            names = WAL_VOLUME,
            paramLabel = "SIZE",
            description = "The disk's free space plus the size of pg_wal, such as 100GB.")
    private @Nullable String walVolume;

    @CommandLine.Option(
            names = PORT,
            paramLabel = "NUMBER",
            description = "The port of the page and metrics; 8090 by default.")
    private @Nullable String port;

    @CommandLine.Option(
            names = WEBHOOK_URL,
            paramLabel = "URL",
            description =
                    "A webhook that receives alerts as JSON. OUTBOX_WEBHOOK_URL keeps it out of the process list.")
    private @Nullable String webhookUrl;

    @CommandLine.Option(
            names = "--incidents",
            arity = "0",
            description = "Notifies per incident, even if the file turns that off.")
    private boolean incidents;

    /** Throws {@link IllegalArgumentException} with the name of an invalid flag. */
    public void validate() {
        validate(WAL_VOLUME, walVolume, OptionFlags::requireVolume);
        validate(PORT, port, Values::port);
        validate(WEBHOOK_URL, webhookUrl, url -> HttpUrl.parse(url, ConfigurationReader.NO_LOGIN));
    }

    private static void validate(String flag, @Nullable String value, Consumer<String> parser) {
        if (value == null) {
            return;
        }
        try {
            parser.accept(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(flag + ": " + e.getMessage(), e);
        }
    }

    public void apply(ConfigurationFile file) {
        if (port != null) {
            file.override(Option.HTTP_PORT.key(), port);
        }
        if (webhookUrl != null) {
            file.override(Option.ALERT_WEBHOOK.key(), webhookUrl);
        }
        if (walVolume != null) {
            setVolume(file, walVolume);
        }
        if (incidents) {
            file.override(Option.ALERT_INCIDENTS.key(), "on");
        }
    }

    private static void requireVolume(String size) {
        if (Values.size(size) == 0) {
            throw new IllegalArgumentException("the size must be above zero, such as 100GB");
        }
    }

    private static void setVolume(ConfigurationFile file, String size) {
        List<String> databases = Values.names(file.entries().getOrDefault(Option.DATABASES.key(), ""));
        if (databases.stream()
                        .map(database -> servers(file, database))
                        .distinct()
                        .count()
                > 1) {
            file.problem("%s is ambiguous with %d databases on several servers; set %s for each in the file instead"
                    .formatted(WAL_VOLUME, databases.size(), Option.DATABASE_WAL_VOLUME.key()));
            return;
        }
        for (String database : databases.isEmpty() ? List.of(ConnectionDefaults.NAME) : databases) {
            file.override(Option.DATABASE_WAL_VOLUME.key(database), size);
        }
    }

    private static List<String> servers(ConfigurationFile file, String database) {
        try {
            return PostgresUrl.parse(file.entries().getOrDefault(Option.DATABASE_URL.key(database), ""), Map.of())
                    .servers();
        } catch (IllegalArgumentException reportedElsewhere) {
            return List.of(database);
        }
    }
}
