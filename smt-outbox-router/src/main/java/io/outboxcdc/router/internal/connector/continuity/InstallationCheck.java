package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.relational.TableId;
import io.outboxcdc.router.internal.connector.continuity.RegistryTables.Registry;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.SlotRow;
import org.apache.kafka.common.config.ConfigException;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Refuses settings that contradict what is installed in the database, because a plain PUT bypasses the checks of {@code outboxctl
 * deploy}. It refuses only what is certain to fail or to skip events. The tools of every release treat a {@link ConfigException} as
 * permanent. A slot is <em>installed</em> if an outbox's registry table lists it. Only the task's thread calls this, and it only queries.
 */
record InstallationCheck(Session session, StreamSettings settings, RegistryTables registry) {

    static final String MOVE_PAGE = "docs/how-to/maintain.md#move-to-a-new-slot";

    private static final String PLUGIN = "SELECT plugin FROM pg_replication_slots WHERE slot_name = ?";

    private static final String OTHER_DATABASE =
            "SELECT database FROM pg_replication_slots WHERE slot_name = ? AND database <> current_database()";

    /** Includes dropped slots, but not those of other databases, which a copied database still lists. The given publication's come first. */
    private static final String INSTALLED_SLOTS = """
            SELECT slot_name FROM %s r LEFT JOIN pg_replication_slots s USING (slot_name)
            WHERE s.slot_name IS NULL OR database = current_database()
            ORDER BY publication_name <> ?, 1""";

    private static final String PUBLISHED = "SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = ?";

    /** Without a lock on any table, unlike {@link #PUBLISHED}. */
    private static final String ALL_TABLES = """
            SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relkind IN ('r', 'p') AND nspname NOT IN ('pg_catalog', 'information_schema')""";

    /** For a usable slot, before anything reads it. */
    void beforeReading(Optional<SlotRow> registration) throws SQLException {
        for (String plugin : session.list(PLUGIN, row -> row.getString(1), settings.slot())) {
            if (!plugin.equals(settings.plugin())) {
                throw new ConfigException("plugin.name is %s, but slot %s uses %s. Set plugin.name to %3$s."
                        .formatted(settings.plugin(), settings.slot(), plugin));
            }
        }
        if (registration.isEmpty() || !settings.pgoutput()) {
            return;
        }
        String installed = registration.get().publication();
        if (!installed.equals(settings.publication()) && publicationSkipsEventsOf(installed)) {
            throw new ConfigException(
                    "publication.name is %s, which would skip events of slot %s. Set publication.name to the installed value, %s."
                            .formatted(settings.publication(), settings.slot(), installed));
        }
        for (Registry outbox : registry.outboxes()) {
            boolean excludesOwnOutbox = !passesFilters(outbox.table()) && listsConfiguredSlot(outbox);
            // That can be intended, if the connector captures other tables or logical messages.
            if (excludesOwnOutbox && !settings.mayWantMessages() && captured().isEmpty()) {
                throw new ConfigException(
                        "With %s, the connector captures no table, and would skip the events of slot %s. Include the installed outbox, %s."
                                .formatted(settings.filters(), settings.slot(), outbox.table()));
            }
        }
    }

    /** Whether the configured publication, which is not the installed one, is certain to miss the slot's events. */
    private boolean publicationSkipsEventsOf(String installed) throws SQLException {
        // Another shard's publication selects other aggregates.
        String base = ShardNames.base(settings.publication());
        if (!base.equals(settings.publication()) && base.equals(ShardNames.base(installed))) {
            return true;
        }
        // PostgreSQL decodes a row with the publication as it was at the time, so creating one now comes too late.
        if (!publicationExists()) {
            return true;
        }
        // Any other publication may be the operator's choice, unless it offers the connector nothing.
        List<TableId> outboxes =
                registry.outboxes().stream().map(Registry::table).toList();
        return !settings.mayWantMessages()
                && published().stream().noneMatch(table -> outboxes.contains(table) || passesFilters(table));
    }

    /** For a slot that Debezium is about to create. A mistyped {@code slot.name} would strand the events in the installed slot. */
    void beforeCreating(boolean standby, String kafkaCluster) throws SQLException {
        List<String> elsewhere = session.list(OTHER_DATABASE, row -> row.getString(1), settings.slot());
        if (!elsewhere.isEmpty()) {
            throw new ConfigException(
                    "slot.name is %s, which belongs to database %s. Correct database.dbname, or choose another slot.name."
                            .formatted(settings.slot(), elsewhere.get(0)));
        }
        for (Registry outbox : registry.outboxes()) {
            if (!passesFilters(outbox.table()) || !isOrWillBePublished(outbox.table())) {
                continue;
            }
            for (String slot : session.list(
                    INSTALLED_SLOTS.formatted(outbox.slots().sql()), row -> row.getString(1), settings.publication())) {
                // The connector's own slot counts even if it is active, because its last WAL sender may linger.
                boolean ownSlot = wasLastReadByThisConnector(slot, kafkaCluster);
                // An inactive slot has no other reader, except on a standby, where a slot's copy is always inactive.
                if (ownSlot || (!standby && isInactive(slot))) {
                    throw wouldSkipEventsOf(slot, outbox.table());
                }
            }
        }
    }

    /** For a slot that is neither present nor registered, while the offset is from the slot {@code former}. */
    ConfigException renamed(String former) {
        return new ConfigException(
                "slot.name is %s, which does not exist, but the stored offset is from slot %s. Set slot.name to %2$s, or see %s."
                        .formatted(settings.slot(), former, MOVE_PAGE));
    }

    private ConfigException wouldSkipEventsOf(String installed, TableId outbox) {
        return new ConfigException(
                ("slot.name is %s, which does not exist and would skip the undelivered events of %s. Set slot.name to the installed"
                                + " slot %s, or see %s. For a second connector, create its slot first:"
                                + " SELECT pg_create_logical_replication_slot('%1$s', '%s')")
                        .formatted(settings.slot(), outbox, installed, MOVE_PAGE, settings.plugin()));
    }

    private boolean wasLastReadByThisConnector(String slot, String kafkaCluster) throws SQLException {
        return registry.read(session, slot)
                .flatMap(SlotRow::receipt)
                .filter(receipt -> receipt.connector().equals(settings.connector()))
                .filter(receipt -> receipt.cluster().equals(kafkaCluster))
                .isPresent();
    }

    private boolean isInactive(String slot) throws SQLException {
        Optional<ServerSnapshot.Slot> found = new ServerReader(session).releasedSlot(slot);
        return found.isPresent() && !found.get().active();
    }

    private boolean passesFilters(TableId table) {
        return settings.captures().test(table);
    }

    private boolean listsConfiguredSlot(Registry outbox) throws SQLException {
        return outbox.on(session).row(settings.slot()).isPresent();
    }

    /** Without an include list, the connector may be meant for other tables, whatever Debezium would publish. */
    private boolean isOrWillBePublished(TableId outbox) throws SQLException {
        return published().contains(outbox) || (settings.hasIncludeList() && debeziumWillPublish());
    }

    /** The tables whose changes the connector receives. */
    List<TableId> captured() throws SQLException {
        List<TableId> candidates = !settings.pgoutput() || debeziumWillPublish() ? tables(ALL_TABLES) : published();
        return candidates.stream().filter(this::passesFilters).toList();
    }

    /** Whether {@code publication.autocreate.mode} makes Debezium publish every table that passes the filters. */
    private boolean debeziumWillPublish() throws SQLException {
        return settings.autoPublishes(publicationExists());
    }

    private boolean publicationExists() throws SQLException {
        return !session.list("SELECT FROM pg_publication WHERE pubname = ?", row -> true, settings.publication())
                .isEmpty();
    }

    private List<TableId> published() throws SQLException {
        return tables(PUBLISHED, settings.publication());
    }

    private List<TableId> tables(String sql, Object... parameters) throws SQLException {
        return session.list(sql, row -> new TableId(null, row.getString(1), row.getString(2)), parameters);
    }
}
