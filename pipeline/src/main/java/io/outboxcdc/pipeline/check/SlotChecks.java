package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;

/** Whether the slot is usable, and the connector's role may read it. */
final class SlotChecks {

    private static final String RENAME =
            "Choose another slot.name. SET outbox.slot_name to it, then apply sql/40_slot.sql and sql/50_grants.sql.";
    private static final String RECOVER = "docs/how-to/recover-and-fail-over.md#recover-a-slot.";

    private SlotChecks() {}

    static void run(Pipeline pipeline, Facts facts, Catalog catalog, Findings out) {
        if (pipeline.slot().isPresent()) {
            Findings ofSlot = out.on("slot " + pipeline.slot().get());
            catalog.slot()
                    .ifPresentOrElse(
                            slot -> existing(pipeline, facts, slot, catalog.database(), ofSlot),
                            () -> missing(pipeline, catalog.server(), ofSlot));
        }
        // A login that is streaming works, even if a proxy or a managed service maps it to another role.
        boolean proven = catalog.slot().flatMap(ReplicationSlot::activePid).isPresent()
                && facts.isDeployedWith(deployed -> deployed.role().equals(pipeline.role()));
        pipeline.role()
                .filter(name -> !proven || catalog.role().isPresent())
                .ifPresent(name -> role(Findings.sql(name), catalog, out.on("role " + name)));
    }

    private static void missing(Pipeline pipeline, ServerSettings server, Findings out) {
        boolean snapshot =
                pipeline.takesSnapshot() && pipeline.routers().stream().noneMatch(Router::dropsSnapshot);
        out.errorIf(
                !snapshot,
                "SLOT_MISSING",
                out.object() + " does not exist: the connector would create it and "
                        + (snapshot
                                ? "publish the rows that are still in the table, in any order"
                                : "miss every row committed before"),
                "If the slot existed before, run outboxctl slot recover; see " + RECOVER
                        + " If you have changed slot.name, restore it, or see docs/how-to/maintain.md#move-to-a-new-slot."
                        + " For a new pipeline, run outboxctl schema apply. To publish the rows of your own table in order, create the connector"
                        + " through Connect's REST API, and then recover its slot."
                        + " If it has no undelivered row, create the slot after the publication:"
                        + " SELECT pg_create_logical_replication_slot('"
                        + pipeline.slot().orElseThrow().replace("'", "''")
                        + "', 'pgoutput');");
        if (server.usedSlots() >= server.maxSlots()) {
            String fix = ServerChecks.restartWith("max_replication_slots", Math.max(2 * server.usedSlots(), 2));
            out.on("server").error("NO_FREE_SLOT", "all " + server.maxSlots() + " replication slots are in use", fix);
        }
    }

    private static void existing(Pipeline pipeline, Facts facts, ReplicationSlot slot, String database, Findings out) {
        String plugin = pipeline.settings().keyword("plugin.name", "decoderbufs");
        if (!slot.plugin().equals(plugin) && !pipeline.settings().isReference("plugin.name")) {
            String found = slot.logical() ? " uses " + slot.plugin() : " is physical";
            out.error(
                    "SLOT_PLUGIN",
                    out.object() + found + ", but plugin.name is " + plugin,
                    slot.plugin().equals("pgoutput") ? "Set plugin.name=pgoutput." : RENAME);
        }
        if (slot.logical() && !slot.database().equals(database)) {
            out.error("SLOT_DATABASE", out.object() + " belongs to database " + slot.database(), RENAME);
        }
        if (slot.lost()) {
            out.error(
                    "SLOT_LOST",
                    out.object() + " is invalidated and can never be read again",
                    "Run outboxctl slot recover; see " + RECOVER);
        }
        if (slot.activePid().isPresent()
                && !facts.isDeployedWith(deployed -> deployed.slot().equals(pipeline.slot()))) {
            out.error(
                    "SLOT_ACTIVE",
                    out.object() + " is in use by " + slot.client(),
                    "Give this connector its own slot. If it replaces that client, stop the client first; a dead one is"
                            + " disconnected after wal_sender_timeout.");
        }
    }

    private static void role(String name, Catalog catalog, Findings out) {
        if (catalog.role().isEmpty()) {
            out.error(
                    "ROLE_MISSING",
                    out.object() + " does not exist",
                    "Apply sql/10_roles.sql, or correct database.user.");
            return;
        }
        if (!catalog.role().get().canLogIn()) {
            out.error("ROLE_WITHOUT_LOGIN", out.object() + " cannot log in", "ALTER ROLE " + name + " LOGIN;");
        }
        if (!catalog.role().get().canReplicate()) {
            String fix = "ALTER ROLE " + name + " REPLICATION; or, on RDS, GRANT rds_replication TO " + name + ";";
            out.error("ROLE_WITHOUT_REPLICATION", out.object() + " lacks the replication privilege", fix);
        }
    }
}
