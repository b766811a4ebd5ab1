package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;

import java.util.Set;

/** Server settings that prevent replication or make an outage worse. */
final class ServerChecks {

    private static final String WAL_SENDERS = "max_wal_senders";
    private static final int DEFAULT_LIMIT = 10;
    private static final double CROWDED = 0.8;
    private static final long DAY_SECONDS = 86_400;

    /** Encodings in which every storable character converts to UTF-8, as the connector requires. */
    private static final Set<String> CONVERTIBLE = Set.of("UTF8", "LATIN1", "LATIN2", "LATIN9");

    private ServerChecks() {}

    static void run(Pipeline pipeline, Catalog catalog, Findings out) {
        ServerSettings server = catalog.server();
        run(server, mayDropSlot(pipeline, catalog), out);
        if (!CONVERTIBLE.contains(catalog.encoding())) {
            out.on("database " + catalog.database())
                    .warn(
                            "DATABASE_ENCODING",
                            "database " + catalog.database() + " uses " + catalog.encoding()
                                    + ": one published value that is not convertible to UTF-8 blocks the slot",
                            "Use a UTF8 database, or reject such rows: sql/20_outbox.sql does, and other tables need"
                                    + " CHECK (length(convert_to(COLUMN::text, 'UTF8')) >= 0) on each published text or JSON column.");
        }
        boolean streaming = catalog.slot().flatMap(ReplicationSlot::activePid).isPresent();
        if (!streaming && server.usedWalSenders() >= server.maxWalSenders()) {
            String fix = restartWith(WAL_SENDERS, roomFor(server.usedWalSenders()));
            out.error("NO_FREE_WAL_SENDER", "all " + server.maxWalSenders() + " WAL senders are in use", fix);
        }
    }

    /** Whether the monitor can protect the disk by dropping the slot. It warns by itself if it finds an obstacle. */
    private static boolean mayDropSlot(Pipeline pipeline, Catalog catalog) {
        return pipeline.usesOutboxConnector()
                && !pipeline.routesMessages()
                && catalog.tables().stream().allMatch(CatalogTable::hasRegistry);
    }

    static void run(ServerSettings server, boolean mayDropSlot, Findings out) {
        if (!server.walLevel().equals("logical")) {
            out.error(
                    "WAL_LEVEL_NOT_LOGICAL", "wal_level is " + server.walLevel(), restartWith("wal_level", "logical"));
        }
        if (server.maxSlotWalKeepBytes().isEmpty() && !mayDropSlot) {
            String key = "max_slot_wal_keep_size";
            out.warn(
                    key,
                    key + " is -1: an inactive slot can fill the disk",
                    "Set a limit that fits the WAL volume. Any slot that retains more is then lost; see docs/how-to/install.md#limit-the-wal.");
        }
        long idle = server.idleSlotTimeoutSeconds();
        if (idle > 0 && idle < DAY_SECONDS) {
            String key = "idle_replication_slot_timeout";
            out.warn(key, key + " is " + idle + " s: a longer stop loses the slot", "Set it to 0 or at least 1d.");
        }
        if (server.walSenderTimeoutMillis() == 0) {
            out.warn("wal_sender_timeout", "wal_sender_timeout is 0: a hung client keeps its slot", "Set it to 60s.");
        }
        crowded("max_replication_slots", server.usedSlots(), server.maxSlots(), out);
        crowded(WAL_SENDERS, server.usedWalSenders(), server.maxWalSenders(), out);
    }

    static String restartWith(String setting, Object value) {
        String order = setting.equals(WAL_SENDERS)
                ? "Do this on each standby before the primary, because a standby with a lower value stops replaying: "
                : "";
        return order + "ALTER SYSTEM SET " + setting + " = " + value
                + "; then restart the server. Without a superuser, use your provider's parameter settings.";
    }

    private static int roomFor(int used) {
        return Math.max(DEFAULT_LIMIT, 2 * used);
    }

    private static void crowded(String key, int used, int limit, Findings out) {
        if (used > CROWDED * limit) {
            out.warn(key, used + " of " + key + " = " + limit + " are in use", restartWith(key, roomFor(used)));
        }
    }
}
