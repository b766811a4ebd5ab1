package io.outboxcdc.it.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.io.IOException;
import java.sql.Connection;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import static io.outboxcdc.it.faults.OffsetKind.AFTER_MESSAGE;
import static io.outboxcdc.it.faults.OffsetKind.AFTER_RECOVERY;
import static io.outboxcdc.it.faults.OffsetKind.AFTER_SNAPSHOT;
import static io.outboxcdc.it.faults.OffsetKind.DURING_SNAPSHOT;
import static io.outboxcdc.it.faults.OffsetKind.FIRST_HEARTBEAT;
import static io.outboxcdc.it.faults.OffsetKind.IN_TRANSACTION;
import static io.outboxcdc.it.faults.OffsetKind.OF_DEBEZIUMS_CLASS;
import static io.outboxcdc.it.faults.OffsetKind.OLD_FIRST_HEARTBEAT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs real connectors until each has stored its {@link OffsetKind}, and puts those offsets back on demand. */
final class OffsetCollection {

    static final Duration SOON = Duration.ofMinutes(3);

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Stops a task at the one large row, with the offset of the row before it stored. */
    private static final Map<String, String> FAIL_AT_LARGE_ROW = Map.of(
            "max.batch.size",
            "1",
            "transforms.outbox.max.record.bytes",
            "20000",
            "transforms.outbox.on.invalid.event",
            "fail");

    private final FaultStack stack;
    private final Profile profile;
    private final ConnectClient connect;
    private final Map<OffsetKind, JsonNode> offsets = new EnumMap<>(OffsetKind.class);

    OffsetCollection(FaultStack stack, Profile profile) {
        this.stack = stack;
        this.profile = profile;
        connect = stack.stack().connect();
    }

    /** The kinds that precede the first event of the slots, which this creates. */
    void collectBeforeEvents() throws Exception {
        String since = SlotRecovery.now(stack);
        stop(AFTER_RECOVERY);
        stack.execute("SELECT pg_drop_replication_slot('outbox')");
        try (Connection connection = stack.stack().postgres().connect()) {
            FaultStack.insert(connection, "order", "earlier", 3);
        }
        SlotRecovery.perform(stack, since);
        stack.awaitConfirmed();
        stop(AFTER_RECOVERY);
        stack.execute("GRANT SELECT ON outbox TO outbox_cdc");
        for (OffsetKind kind : EnumSet.complementOf(EnumSet.of(AFTER_RECOVERY))) {
            stack.execute("""
                    INSERT INTO outbox_slot (slot_name, publication_name, registered_lsn)
                    SELECT slot_name, 'outbox', lsn FROM pg_create_logical_replication_slot('%s', 'pgoutput')""".formatted(kind.connector()));
            connect.createStopped(
                    kind.connector(), ConnectClient.parse(profile.configuration(kind.settings(Map.of()))));
        }
        for (OffsetKind kind : List.of(FIRST_HEARTBEAT, AFTER_SNAPSHOT)) {
            collect(kind, Map.of(), offset -> offset.has("lsn") && !offset.has("lsn_proc") && !offset.has("snapshot"));
        }
    }

    /** The WAL must end with a transaction that has a large row in its middle. */
    void collectAfterEvents(long lastTransaction) throws Exception {
        Predicate<JsonNode> inLast = offset -> offset.path("txId").asLong() == lastTransaction;
        Predicate<JsonNode> committed =
                inLast.and(offset -> offset.path("messageType").asText().equals("COMMIT"));
        collect(DURING_SNAPSHOT, FAIL_AT_LARGE_ROW, offset -> offset.has("snapshot") && hasFailed(DURING_SNAPSHOT));
        collect(
                IN_TRANSACTION,
                FAIL_AT_LARGE_ROW,
                inLast.and(committed.negate()).and(offset -> hasFailed(IN_TRANSACTION)));
        Predicate<JsonNode> quiet =
                inLast.and(offset -> offset.has(OffsetKey.QUIET_SINCE.key) && !offset.has("lsn_proc"));
        collect(AFTER_RECOVERY, Map.of(), committed.or(quiet));
        stack.execute("SELECT pg_current_xact_id()");
        collect(OffsetKind.AT_KEEPALIVE, Map.of(), quiet);
        collect(
                OF_DEBEZIUMS_CLASS,
                Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector"),
                committed);
        long message = stack.number("SELECT pg_logical_emit_message(false, 'heartbeat', '', true) - '0/0'");
        // Keeps the slot before the message, so that the offset can be put back to it.
        collect(
                AFTER_MESSAGE,
                Map.of("lsn.flush.mode", "manual"),
                offset -> offset.path("lsn_commit").asLong() >= message);
        ((ObjectNode) offsets.get(AFTER_MESSAGE))
                .put("lsn", message)
                .put("lsn_proc", message)
                .put("lsn_commit", message)
                .put("messageType", "MESSAGE")
                .remove(OffsetKey.OF_KEEPALIVE.stream().map(each -> each.key).toList());
        offsets.put(OLD_FIRST_HEARTBEAT, JSON.readTree(stack.text("""
                SELECT json_build_object('lsn', pg_current_wal_lsn() - '0/0', 'txId', txid_current(),
                    'ts_usec', (extract(epoch FROM now()) * 1000000)::bigint)""")));
    }

    void resume(OffsetKind kind, boolean withOffset) throws IOException {
        if (withOffset && offsets.containsKey(kind)) {
            ConnectCalls.setOffsets(
                    connect,
                    kind.connector(),
                    JSON.writeValueAsString(Map.of(
                            "offsets",
                            List.of(Map.of(
                                    "partition", Map.of("server", kind.connector()), "offset", offsets.get(kind))))));
        } else {
            connect.deleteOffsets(kind.connector());
        }
        connect.resume(kind.connector());
    }

    /** The failed task's trace; empty while it has not failed. */
    String failure(OffsetKind kind) {
        return connect.status(kind.connector()).stream()
                .flatMap(status -> status.tasks().stream())
                .map(ReportedState.Task::trace)
                .collect(Collectors.joining());
    }

    void stop(OffsetKind kind) {
        connect.stop(kind.connector());
        await().atMost(SOON)
                .pollDelay(Duration.ZERO)
                .until(() -> stack.text("SELECT count(*) FROM pg_replication_slots WHERE active AND slot_name = '"
                                + kind.connector() + "'")
                        .equals("0"));
    }

    private boolean hasFailed(OffsetKind kind) {
        return !failure(kind).isEmpty();
    }

    private void collect(OffsetKind kind, Map<String, String> temporary, Predicate<JsonNode> reached)
            throws IOException {
        connect.put(kind.connector(), profile.configuration(kind.settings(temporary)));
        connect.resume(kind.connector());
        await().atMost(SOON)
                .untilAsserted(() -> assertThat((Object) stored(kind))
                        .as(kind + " " + failure(kind))
                        .matches(offset -> reached.test((JsonNode) offset)));
        stop(kind);
        offsets.put(kind, stored(kind));
        System.out.println(kind + ": " + offsets.get(kind));
        connect.put(kind.connector(), profile.configuration(kind.settings(Map.of())));
    }

    private JsonNode stored(OffsetKind kind) throws IOException {
        return JSON.readTree(ConnectCalls.offsets(connect, kind.connector()).orElse("[]"))
                .at("/0/offset");
    }
}
