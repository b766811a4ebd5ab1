package io.outboxcdc.monitor.config;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.service.TextFile;
import io.outboxcdc.service.Values;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the options of one database and its slots. {@code clusters} names the configured Connect clusters. */
record DatabaseSection(Entries entries, List<String> clusters) {

    private static final String NAME = "(\"([^\"]|\"\")+\"|[\\p{L}_][\\p{L}\\p{N}_$]*)";
    private static final Pattern TABLE = Pattern.compile(NAME + "\\." + NAME);

    private static final String ALL_SLOTS = "*";
    private static final String DEFAULT_SLOT = "outbox";
    private static final String NO_SLOT = "none";

    DatabaseTarget read() {
        Optional<Path> wal = entries.optional(Option.DATABASE_WAL_PATH).map(Path::of);
        if (wal.isPresent() && !Files.isDirectory(wal.get())) {
            entries.problem(
                    Option.DATABASE_WAL_PATH,
                    "is '" + wal.get() + "', which is not a directory; the disk space forecast needs it");
        }
        List<String> names =
                entries.each(Option.DATABASE_SLOTS).stream().map(Entries::name).toList();
        return new DatabaseTarget(
                entries.name(),
                entries.text(Option.DATABASE_URL),
                entries.text(Option.DATABASE_USER),
                entries.text(Option.DATABASE_PASSWORD),
                slots(names),
                wal,
                entries.parsed(Option.DATABASE_WAL_VOLUME, Values::size)
                        .map(OptionalLong::of)
                        .orElse(OptionalLong.empty()),
                entries.optional(Option.DATABASE_IDENTIFIER),
                entries.parsed(Option.DATABASE_STANDBYS, this::standbys).orElse(List.of()),
                names.contains(ALL_SLOTS));
    }

    private List<ExpectedSlot> slots(List<String> names) {
        List<ExpectedSlot> slots = new ArrayList<>();
        names.stream()
                .filter(name -> !name.equals(NO_SLOT) && !name.equals(ALL_SLOTS))
                .distinct()
                .forEach(name -> slots.add(slot(entries.of(name))));
        if (names.contains(ALL_SLOTS) && !names.contains(DEFAULT_SLOT)) {
            slots.add(slot(entries.of(DEFAULT_SLOT)).as(ExpectedSlot.Kind.ASSUMED));
        }
        return slots;
    }

    private List<String> standbys(String text) {
        List<String> urls = List.of(text.split("\\s+"));
        if (urls.stream().anyMatch(PostgresUrl::hasPassword)) {
            entries.problem(
                    Option.DATABASE_STANDBYS,
                    "contains a password; standbys use " + entries.key(Option.DATABASE_PASSWORD));
        }
        return urls.stream()
                .map(url -> url.startsWith("jdbc:postgresql:")
                        ? url
                        : PostgresUrl.parse(url, Map.of()).jdbcUrl())
                .toList();
    }

    private ExpectedSlot slot(Entries slot) {
        String table = slot.text(Option.SLOT_TABLE);
        if (!TABLE.matcher(table).matches()) {
            slot.problem(
                    Option.SLOT_TABLE, "is '" + table + "'; use schema.table, such as public.outbox, quoted as in SQL");
        }
        return new ExpectedSlot(
                entries.name(),
                slot.name(),
                slot.text(Option.SLOT_PUBLICATION),
                table,
                slot.optional(Option.SLOT_CONNECTOR).flatMap(text -> connector(slot, text)),
                slot.isOn(Option.SLOT_FAILOVER),
                slot.parsed(Option.SLOT_CONNECTOR_FILE, file -> pipeline(file, slot.name())),
                Set.copyOf(List.of(slot.text(Option.SLOT_ACCEPT).split("[,\\s]+", -1))));
    }

    private Optional<ConnectorRef> connector(Entries slot, String text) {
        String[] parts = text.split("/", 2);
        if (parts.length == 2 && clusters.contains(parts[0])) {
            return Optional.of(new ConnectorRef(parts[0], parts[1]));
        }
        slot.problem(
                Option.SLOT_CONNECTOR,
                "is '" + text + "'; use cluster/connector, with a cluster listed in " + Option.CLUSTERS.key());
        return Optional.empty();
    }

    private static Pipeline pipeline(String file, String slot) {
        Pipeline pipeline;
        try {
            pipeline = Pipeline.of(
                    ConnectorFile.parse(TextFile.read(Path.of(file))).settings());
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot read " + file + ": " + e.getMessage(), e);
        }
        String named = pipeline.slot().orElse(slot);
        if (!named.equals(slot)) {
            throw new IllegalArgumentException(file + " is for slot " + named + ", not " + slot);
        }
        return pipeline;
    }
}
