package io.outboxcdc.it.faults;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A place at which a connector may have stopped: after any message of the stream, since a heartbeat stores the offset of those
 * that make no record.
 *
 * @param offset as Debezium stores it there
 * @param delivered the events up to there
 */
record StreamPlace(Map<String, Object> offset, List<UUID> delivered) {

    /** The first column of an INSERT is the id; a BEGIN has the time of its commit, in microseconds since 2000. */
    private static final String STREAM = """
            SELECT lsn - '0/0' AS position, xid::text::bigint AS transaction, chr(get_byte(data, 0)) AS kind,
                get_byte(data, 1) = 1 AS transactional,
                CASE chr(get_byte(data, 0)) WHEN 'I' THEN convert_from(substring(data FROM 14 FOR 36), 'UTF8') END AS id,
                CASE chr(get_byte(data, 0)) WHEN 'B'
                    THEN ('x' || encode(substring(data FROM 10 FOR 8), 'hex'))::bit(64)::bigint + 946684800000000 END AS time
            FROM pg_logical_slot_peek_binary_changes('%s', NULL, NULL,
                'proto_version', '1', 'publication_names', 'outbox', 'messages', 'true')
            WHERE chr(get_byte(data, 0)) <> 'R'""";

    /** All of what a slot holds, from its first commit on. */
    static List<StreamPlace> of(Connection connection, String slot) throws SQLException {
        List<StreamPlace> places = new ArrayList<>();
        List<UUID> delivered = new ArrayList<>();
        Map<String, Object> offset = new TreeMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet message = statement.executeQuery(STREAM.formatted(slot))) {
            while (message.next()) {
                advance(offset, message);
                if (message.getString("id") != null) {
                    delivered.add(UUID.fromString(message.getString("id")));
                }
                if (offset.containsKey("lsn_commit")) {
                    places.add(new StreamPlace(new TreeMap<>(offset), List.copyOf(delivered)));
                }
            }
        }
        return places;
    }

    private static void advance(Map<String, Object> offset, ResultSet message) throws SQLException {
        Long position = message.getLong("position");
        boolean besideARow = "INSERT".equals(offset.get("messageType")) && position.equals(offset.get("lsn"));
        offset.put("lsn", position);
        switch (message.getString("kind")) {
            case "B" -> {
                offset.put("messageType", "BEGIN");
                offset.put("txId", message.getLong("transaction"));
                offset.put("ts_usec", message.getLong("time"));
                return;
            }
            case "I" -> {
                offset.put("messageType", "INSERT");
                offset.merge("lsn_events_processed", 1L, (rows, one) -> besideARow ? (Long) rows + 1 : one);
            }
            case "C" -> commit(offset, "COMMIT", position);
            default -> {
                offset.put("messageType", "MESSAGE");
                if (!message.getBoolean("transactional")) {
                    offset.remove("txId");
                    commit(offset, "MESSAGE", position);
                }
            }
        }
        offset.put("lsn_proc", position);
    }

    private static void commit(Map<String, Object> offset, String type, Long position) {
        offset.put("messageType", type);
        offset.put("lsn_commit", position);
        offset.remove("lsn_events_processed");
    }
}
