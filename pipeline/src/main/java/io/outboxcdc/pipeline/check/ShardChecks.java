package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ShardPublication;
import io.outboxcdc.pipeline.postgres.catalog.ShardPublication.Phase;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.Optional;

/**
 * Whether the shards together deliver every row exactly once. A finding is critical only if this connector's own shard skips rows, so
 * that the monitor
 * asks for a replay of that shard alone.
 */
record ShardChecks(Pipeline pipeline, Facts facts, Shard own, Findings out) {

    static final String REAPPLY = "Reapply sql/30_publication.sql, then run outboxctl verify.";

    private static final String GUIDE = "See docs/how-to/maintain.md#shards.";

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        pipeline.publication()
                .map(name -> new ShardChecks(pipeline, facts, Shard.of(name), out))
                .ifPresent(checks -> {
                    checks.settings();
                    if (facts.database().isEmpty() && facts.deployed().isEmpty()) {
                        checks.uncheckedStart();
                    }
                    facts.database()
                            .filter(catalog -> !catalog.shards().isEmpty())
                            .ifPresent(checks::database);
                });
    }

    private void settings() {
        Shard ofSlot = pipeline.slot().map(Shard::of).orElse(own);
        if ((own.isPartial() || ofSlot.isPartial()) && !own.equals(ofSlot)) {
            out.critical(
                    "SHARD_NAMES",
                    "slot " + ofSlot.slot() + " is read with publication " + own.slot(),
                    "Give slot.name and publication.name of a shard the same value.");
        }
        for (Router router : own.isPartial() ? pipeline.routers() : List.<Router>of()) {
            if (router.messagePrefix().isPresent()) {
                out.error(
                        "SHARD_TABLE_FREE",
                        "row filters ignore logical messages: every shard would deliver each one",
                        "Remove " + router.setting("message.prefix") + ".");
            }
            if (!router.candidates(ColumnRole.KEY).contains(Shard.KEY)) {
                out.error(
                        "SHARD_KEY",
                        "shards keep order by " + Shard.KEY + ", but the record key is another column",
                        "Remove " + router.setting(ColumnRole.KEY.option()) + ".");
            }
        }
    }

    /**
     * Reports a possibly unfinished cutover if the database was not read, because only it shows whether the former slots are
     * drained.
     */
    private void uncheckedStart() {
        for (ConnectorFacts other : facts.connectors()) {
            Shard shard = Shard.of(other.pipeline().slot().orElse(""));
            if (shard.base().equals(own.base())
                    && shard.count() != own.count()
                    && other.pipeline().database().equals(pipeline.database())) {
                out.error(
                        Checks.CUTOVER_PENDING,
                        "connector " + other.name() + " may still have earlier events to deliver",
                        "Pass --jdbc-url to have that checked.");
            }
        }
    }

    private void database(Catalog catalog) {
        List<Shard> open = catalog.shards().stream()
                .filter(found -> found.phase() == Phase.OPEN)
                .map(ShardPublication::shard)
                .toList();
        List<Integer> counts = open.stream().map(Shard::count).distinct().toList();
        if (counts.size() != 1) {
            on(Shard.of(own.base()))
                    .error(
                            "SHARD_COUNT",
                            "publication " + own.base() + " needs one set of shards, but has sets of " + counts,
                            "Keep one complete set, and remove the connectors, slots and publications of any other. "
                                    + GUIDE);
        }
        open.stream()
                .flatMap(shard -> shard.all().stream())
                .distinct()
                .filter(shard -> !open.contains(shard))
                .forEach(shard -> on(shard)
                        .error(
                                "SHARD_GAP",
                                "publication " + shard.slot() + " does not exist: no shard gets its rows",
                                REAPPLY));
        for (ShardPublication found : catalog.shards()) {
            for (CatalogTable table : catalog.tables()) {
                found.filter(table.id()).ifPresent(filter -> filter(found, table.id(), filter));
            }
            phase(found, open.contains(own));
        }
    }

    private void filter(ShardPublication found, TableName table, String filter) {
        Shard shard = found.shard();
        String expected = found.phase() == Phase.OPEN ? shard.filter() : "false";
        if (filter.equals(expected)) {
            return;
        }
        String problem = "publication " + shard.slot() + " has the rows of " + table.unquoted() + " WHERE " + filter;
        boolean ofSibling = shard.all().stream().map(Shard::filter).anyMatch(filter::equals);
        boolean superset = filter.equals("true") || found.phase() != Phase.OPEN;
        if (superset || ofSibling) {
            on(shard)
                    .error(
                            "SHARD_OVERLAP",
                            problem + ": another shard delivers them too",
                            found.phase() == Phase.OPEN ? REAPPLY : "Restore its filter WHERE (false).");
        }
        if (!superset) {
            on(shard)
                    .add(
                            shard.equals(own) ? Problem.Level.CRITICAL : Problem.Level.ERROR,
                            ofSibling || filter.equals("false") ? "SHARD_GAP" : "SHARD_FILTER",
                            problem + " instead of " + expected,
                            REAPPLY);
        }
    }

    private void phase(ShardPublication found, boolean ownIsOpen) {
        Findings slot = out.on("slot " + found.shard().slot());
        if (found.phase() == Phase.DRAINED) {
            slot.warn(
                    "SHARD_RETIRED",
                    slot.object() + " has delivered its last event",
                    "Remove its connector, then apply sql/migrations/reshard_2_retire.sql.");
        } else if (found.phase() == Phase.DRAINING && ownIsOpen) {
            slot.error(
                    Checks.CUTOVER_PENDING,
                    slot.object()
                            + " is not known to have delivered its last events, and the new shards would overtake them",
                    found.slotUsable() ? "Let its connector run, and retry." : "That slot is lost. " + GUIDE);
        } else if (found.phase() == Phase.PREPARED) {
            slot.errorIf(
                    found.shard().equals(own),
                    Checks.CUTOVER_PENDING,
                    slot.object() + " is prepared, and must not be read before the switch",
                    "Apply sql/migrations/reshard_1_switch.sql. " + GUIDE);
        } else if (found.phase() == Phase.OPEN
                && !found.shard().equals(own)
                && (!ownIsOpen || found.shard().count() == own.count())) {
            sibling(found, slot);
        }
    }

    private void sibling(ShardPublication found, Findings slot) {
        Optional<ConnectorFacts> connector = facts.connectors().stream()
                .filter(other ->
                        other.pipeline().slot().equals(Optional.of(found.shard().slot()))
                                && other.pipeline().database().equals(pipeline.database()))
                .findFirst();
        if (!found.slotUsable()) {
            slot.error(
                    "SHARD_WITHOUT_SLOT",
                    slot.object() + " is lost or missing: its rows are not delivered",
                    "Run outboxctl slot recover for its connector. If it never existed, apply sql/40_slot.sql.");
        }
        // An active slot may have its connector in another cluster.
        if (connector.isEmpty() && !found.slotActive() && facts.deployed().isPresent()) {
            slot.error(
                    Checks.SHARD_WITHOUT_CONNECTOR,
                    "no connector reads " + slot.object(),
                    "Deploy the connectors of all shards.");
        }
        connector
                .filter(other -> own.count() == found.shard().count()
                        && !other.pipeline().routers().equals(pipeline.routers()))
                .ifPresent(other -> out.warn(
                        "SHARD_SETTINGS",
                        "connector " + other.name() + " has other router options than " + facts.name(),
                        "Deploy the same options to all shards."));
    }

    private Findings on(Shard shard) {
        return out.on("publication " + shard.slot());
    }
}
