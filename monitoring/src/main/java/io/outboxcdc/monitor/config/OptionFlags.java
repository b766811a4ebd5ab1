package io.outboxcdc.monitor.config;

import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.HttpUrl;
import io.outboxcdc.service.Values;
import io.outboxcdc.service.internal.Flag;
import io.outboxcdc.service.internal.FlagValues;

import java.util.List;

/** The flags that override an option of the file. */
public final class OptionFlags {

    public static final Flag WAL_VOLUME = new Flag(
            "--wal-volume",
            "SIZE",
            "the disk's free space plus the size of pg_wal, such as 100GB",
            OptionFlags::requireVolume);
    public static final Flag PORT =
            new Flag("--port", "NUMBER", "the port of the page and metrics; 8090 by default", Values::port);
    public static final Flag WEBHOOK_URL = new Flag(
            "--webhook-url",
            "URL",
            "a webhook that receives alerts as JSON",
            url -> HttpUrl.parse(url, ConfigurationReader.NO_LOGIN));

    public static final Flag INCIDENTS = Flag.withoutValue("--incidents", "notifies per incident instead of per alert");

    private OptionFlags() {}

    public static void apply(FlagValues flags, ConfigurationFile file) {
        flags.value(PORT).ifPresent(port -> file.override(Option.HTTP_PORT.key(), port));
        flags.value(WEBHOOK_URL).ifPresent(url -> file.override(Option.ALERT_WEBHOOK.key(), url));
        flags.value(WAL_VOLUME).ifPresent(size -> setVolume(file, size));
        if (flags.has(INCIDENTS)) {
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
        if (databases.size() > 1) {
            file.problem("%s is ambiguous with %d databases; set %s for each in the file instead"
                    .formatted(WAL_VOLUME.name(), databases.size(), Option.DATABASE_WAL_VOLUME.key()));
            return;
        }
        String database = databases.isEmpty() ? ConnectionDefaults.NAME : databases.get(0);
        file.override(Option.DATABASE_WAL_VOLUME.key(database), size);
    }
}
