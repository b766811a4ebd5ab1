package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;

import java.util.Map;
import java.util.stream.Stream;

import static io.outboxcdc.it.delivery.WrongFile.Outcome.DELIVERS;
import static io.outboxcdc.it.delivery.WrongFile.Outcome.FAILS;
import static io.outboxcdc.it.delivery.WrongFile.Outcome.NOT_HEALTHY;
import static io.outboxcdc.it.delivery.WrongFile.Outcome.REJECTED;

/** The README's connector file with one mistake. */
record WrongFile(String setting, Mistake mistake, Outcome outcome) {

    static final String FILE = "minimal/outbox-connector.json";

    enum Mistake {
        OMITTED,
        MISTYPED_KEY,
        MISTYPED_VALUE
    }

    enum Outcome {
        DELIVERS,
        /** Connect refuses the request. */
        REJECTED,
        /** The connector or its task fails before it confirms an event. */
        FAILS,
        /** The file is valid, but is no outbox connector. */
        NOT_HEALTHY
    }

    private record Row(String typo, Outcome omitted, Outcome mistypedKey, Outcome mistypedValue) {}

    private static final Map<String, Row> ROWS = Map.ofEntries(
            row("connector.class", "io.outboxcdc.router.OutboxConector", REJECTED, REJECTED, REJECTED),
            // A name with an empty label is refused without a DNS query.
            row("database.hostname", "local..host", REJECTED, REJECTED, REJECTED),
            row("database.dbname", "shpo", REJECTED, REJECTED, REJECTED),
            row("database.user", "outbox_cd", REJECTED, REJECTED, REJECTED),
            row("database.password", "chnage-me", REJECTED, REJECTED, REJECTED),
            row("topic.prefix", "outbx", REJECTED, REJECTED, DELIVERS),
            row("plugin.name", "pgouput", FAILS, FAILS, REJECTED),
            row("slot.name", "outbx", FAILS, FAILS, FAILS),
            row("publication.name", "outbx", FAILS, FAILS, FAILS),
            row("table.include.list", "public.outbx", DELIVERS, DELIVERS, FAILS),
            row("snapshot.mode", "no-data", FAILS, FAILS, REJECTED),
            row("heartbeat.interval.ms", "1o00", DELIVERS, DELIVERS, REJECTED),
            row("key.converter", "io.outboxcdc.router.OutboxConvertr", DELIVERS, DELIVERS, REJECTED),
            row("value.converter", "io.outboxcdc.router.OutboxConvertr", DELIVERS, DELIVERS, REJECTED),
            row("extended.headers.enabled", "flase", DELIVERS, DELIVERS, REJECTED),
            row("transforms", "outbx", NOT_HEALTHY, NOT_HEALTHY, REJECTED),
            row("transforms.outbox.type", "io.outboxcdc.router.OutboxRoutr", REJECTED, REJECTED, REJECTED),
            row("transforms.outbox.table.field.event.headers", "haeders", DELIVERS, FAILS, FAILS),
            row("transforms.outbox.event.type.header", "eventTpye", DELIVERS, FAILS, DELIVERS));

    /** Each mistake in each setting of the file. A setting without a row is an error. */
    static Stream<WrongFile> all() {
        return ConnectorVariant.shipped(FILE).keySet().stream()
                .flatMap(setting -> Stream.of(Mistake.values()).map(mistake -> of(setting, mistake)));
    }

    static WrongFile of(String setting, Mistake mistake) {
        Row row = rowOf(setting);
        Outcome outcome = switch (mistake) {
            case OMITTED -> row.omitted;
            case MISTYPED_KEY -> row.mistypedKey;
            case MISTYPED_VALUE -> row.mistypedValue;
        };
        return new WrongFile(setting, mistake, outcome);
    }

    /** Makes the mistake in the given settings, and returns them. */
    Map<String, String> applyTo(Map<String, String> settings) {
        String value = settings.remove(setting);
        if (mistake == Mistake.MISTYPED_KEY) {
            settings.put(setting.substring(0, setting.length() - 1), value);
        } else if (mistake == Mistake.MISTYPED_VALUE) {
            settings.put(setting, rowOf(setting).typo);
        }
        return settings;
    }

    /** A regular expression for the setting in an error. The router omits its prefix, and Connect words two errors itself. */
    String name() {
        return switch (setting) {
            case "connector.class" -> "no connector type|any class that implements Connector";
            default -> setting.replace("transforms.outbox.", setting.endsWith(".type") ? "transforms.outbox." : "");
        };
    }

    @Override
    public String toString() {
        return setting + " " + mistake;
    }

    private static Row rowOf(String setting) {
        Row row = ROWS.get(setting);
        if (row == null) {
            throw new IllegalArgumentException("Add a row for " + setting);
        }
        return row;
    }

    private static Map.Entry<String, Row> row(
            String setting, String typo, Outcome omitted, Outcome key, Outcome value) {
        return Map.entry(setting, new Row(typo, omitted, key, value));
    }
}
