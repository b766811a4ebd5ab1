package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.operations.recovery.selection.Selection.PassedEvidence;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.PassedTransactions;
import io.outboxcdc.sql.internal.task.PassedTransactions.Bound;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Builds the state that a line of {@link SelectionIT} describes. An event's name is its aggregate and a digit. */
abstract class SelectionCase extends AuditedDatabase {
    private Bound from = Bound.ORIGIN;
    private Bound until = Bound.ORIGIN;
    private long xmax;

    void play(String history) throws Exception {
        for (String step : history.split(" +", -1)) {
            String name = step.substring(step.length() - 2);
            if (Character.isDigit(name.charAt(1))) {
                onEvent(step.substring(0, step.length() - 2), name);
            } else {
                onPipeline(step);
            }
        }
    }

    Optional<PassedEvidence> passed() {
        return Optional.of(
                new PassedEvidence(new PassedTransactions(from, until, Math.max(xmax, until.xid()), 0), false));
    }

    private void onEvent(String action, String name) throws Exception {
        String id = database.one("SELECT md5('" + name + "')::uuid");
        database.run(
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES ('%s', 'order', '%s', '%s', '{}') ON CONFLICT DO NOTHING"
                        .formatted(id, name.charAt(0), name));
        switch (action) {
            case "" -> kafka.publish(ORDERS, List.of(id));
            case "-" -> {}
            case "copy:" -> kafka.publish(ORDERS + "-retry", List.of(id));
            case "update:" -> database.run("UPDATE outbox SET payload = '[]' WHERE id = '" + id + "'");
            case "letter:" ->
                kafka.publish("outbox.dead-letter", id, "", "", Instant.now())
                        .headers()
                        .add(
                                "outbox.source.tx",
                                database.one("SELECT xmin FROM outbox WHERE id = '" + id + "'")
                                        .getBytes(UTF_8));
            case "discard:" ->
                database.run(
                        Sql.script("runtime/dead_letter_journal.sql")
                                .replace(":journal", "outbox_cdc.outbox_dead_letter"),
                        "INSERT INTO outbox_dead_letter VALUES ('', 0, 0, 0, '%1$s', '%1$s', '', 'discarded', now())"
                                .formatted(id));
            case "held:" -> hold(id, 1, "NULL");
            case "holding:" -> {
                hold(id, 1, "NULL");
                database.run("UPDATE outbox_held SET reason = 'PAYLOAD_MISSING' WHERE event_id = '" + id + "'");
            }
            case "uncommitted:" -> hold(id, 9, "NULL");
            case "released:" -> hold(id, 1, "9");
            default -> throw new IllegalArgumentException(action);
        }
    }

    private void onPipeline(String step) throws Exception {
        switch (step) {
            case "start" -> from = sample("pg_current_wal_lsn()");
            case "start-at-slot" -> from = sample("(SELECT registered_lsn FROM outbox_slot)");
            case "pass" -> until = sample("pg_current_wal_lsn()");
            case "pass-beside-open" -> xmax = sample("pg_current_wal_lsn()").xid();
            case "reuse-xids" ->
                until = new Bound(sample("pg_current_wal_lsn()").xid(), until.lsn(), until.micros());
            case "expire" -> kafka.topic(ORDERS).expire();
            case "compact" -> kafka.topic(ORDERS).settings.put("cleanup.policy", "compact");
            case "delete-topic" -> kafka.visible.remove(ORDERS);
            case "hide-topic" -> kafka.hidden.add(ORDERS);
            case "republish" -> database.run("ALTER PUBLICATION outbox SET (publish = 'insert')");
            case "rewrite" -> database.run("ALTER TABLE outbox ADD filler float DEFAULT random()");
            case "reregister" -> database.run("UPDATE outbox_slot SET registered_at = clock_timestamp()");
            case "accept-loss" ->
                database.run(
                        "INSERT INTO outbox_slot_log (action, slot_name, lost) VALUES ('recreate', 'outbox', 'some')");
            case "accept" -> database.run("UPDATE outbox_audit_event SET state = 'accepted'");
            case "audit" -> {
                audit = newAudit(Long.MAX_VALUE);
                settle();
            }
            default -> throw new IllegalArgumentException(step);
        }
    }

    private void hold(String id, int added, String removed) throws SQLException {
        database.run(
                "INSERT INTO outbox_hold_reader (slot_name, committed_step) VALUES ('outbox', 5) ON CONFLICT DO NOTHING",
                """
                INSERT INTO outbox_held (slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, added_step, removed_step)
                SELECT 'outbox', id, aggregate_type, aggregate_id, %1$s, id, '', %1$s, %2$s FROM outbox WHERE id = '%3$s'""".formatted(added, removed, id));
    }

    private Bound sample(String position) throws SQLException {
        return new Bound(
                Long.parseLong(database.one("SELECT pg_current_xact_id()")),
                Long.parseLong(database.one("SELECT " + position + " - '0/0'")),
                Long.parseLong(database.one("SELECT (extract(epoch FROM now()) * 1000000)::bigint")));
    }
}
