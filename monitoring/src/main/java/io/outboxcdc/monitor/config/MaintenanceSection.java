package io.outboxcdc.monitor.config;

import io.outboxcdc.monitor.config.Configuration.UpkeepTarget;
import io.outboxcdc.service.Values;
import io.outboxcdc.sql.TableName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the maintenance options of one database. */
record MaintenanceSection(Entries entries) {

    /** Empty unless maintenance is enabled. The options are validated either way. */
    Optional<UpkeepTarget> read() {
        Optional<String> user = entries.optional(Option.UPKEEP_USER);
        for (Option option : List.of(Option.UPKEEP_PASSWORD, Option.UPKEEP_INBOXES)) {
            if (user.isEmpty() && entries.optional(option).isPresent()) {
                entries.problem(option, "has no effect without " + entries.key(Option.UPKEEP_USER));
            }
        }
        UpkeepTarget target = new UpkeepTarget(
                entries.name(),
                entries.text(Option.DATABASE_URL),
                user.orElse(""),
                entries.text(Option.UPKEEP_PASSWORD),
                positive(Option.UPKEEP_INTERVAL),
                Values.names(entries.text(Option.UPKEEP_INBOXES)),
                positive(Option.UPKEEP_INBOX_WINDOW),
                entries.parsed(Option.UPKEEP_TABLES, MaintenanceSection::tables).orElse(List.of()),
                entries.parsed(Option.UPKEEP_INBOX_TABLE, TableName::parse).orElse(TableName.OUTBOX));
        return user.map(given -> target);
    }

    private static List<TableName> tables(String text) {
        return Stream.of(text.split(",", -1)).map(TableName::parse).toList();
    }

    private Duration positive(Option option) {
        Duration duration = entries.duration(option);
        if (duration.isZero()) {
            entries.problem(option, "must be greater than 0");
        }
        return duration;
    }
}
