package io.outboxcdc.relay.database;

import io.outboxcdc.relay.change.ColumnType;
import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.UpgradeCheck;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;

/**
 * The structure of the outbox, as read from the database.
 *
 * @param database the database's name
 * @param server what identifies its server in a dead letter
 * @param shards the number of shards
 * @param columns the columns passed to the router
 * @param takenOver whether another publisher, such as the connector, is responsible for new events
 * @param role the relay's database role
 */
public record OutboxLayout(
        String database,
        Map<String, String> server,
        TableName table,
        int shards,
        List<OutboxColumn> columns,
        boolean takenOver,
        String role) {

    /** The query of {@link #isTakenOver}. Parameter: the table. */
    static final String TAKEN_OVER =
            "SELECT FROM pg_attribute WHERE attrelid = ?::regclass AND attname = 'published_at' AND atthasdef";

    private static final String REMEDY = " Apply sql/65_polling.sql with outbox.polling = on.";

    public OutboxLayout {
        columns = List.copyOf(columns);
    }

    /**
     * Reads and validates the layout.
     *
     * @param wanted the names of the columns for the router
     * @param problems receives every reason why the relay cannot run; the result is then empty
     */
    public static Optional<OutboxLayout> read(
            Connection connection, TableName table, List<String> wanted, List<String> problems) throws SQLException {
        Map<String, String> types = types(connection, table);
        if (types.isEmpty()) {
            problems.add("there is no table " + table + "." + REMEDY);
            return Optional.empty();
        }
        for (String own : List.of("seq", "published_at", "attempts", "created_at")) {
            if (!types.containsKey(own)) {
                problems.add(table + " has no column " + own + "." + REMEDY);
            }
        }
        List<OutboxColumn> columns = new ArrayList<>();
        for (String name : wanted) {
            String type = types.get(name);
            Optional<ColumnType> known = Optional.ofNullable(type).flatMap(ColumnType::named);
            known.ifPresent(found -> columns.add(new OutboxColumn(name, found)));
            if (type == null) {
                problems.add(
                        table + " has no column " + name + ", which is listed in the columns option; its columns are "
                                + String.join(", ", types.keySet()));
            } else if (known.isEmpty()) {
                problems.add("column " + name + " of " + table + " is of type " + type
                        + ", which the relay cannot read; remove it from the columns option");
            }
        }
        if (types(connection, table.related(connection, SHARD)).isEmpty()) {
            problems.add("there is no table " + Home.own(table).name(SHARD) + "." + REMEDY);
        }
        UpgradeCheck.ofSchema(OutboxStore.open(connection, table), UpgradeCheck.Part.RELAY)
                .ifPresent(problems::add);
        if (!problems.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new OutboxLayout(
                text(connection, "SELECT current_database()::text"),
                LetterOrigin.serverOf(connection),
                table,
                countShards(connection, table),
                columns,
                isTakenOver(connection, table),
                text(connection, "SELECT current_user::text")));
    }

    /**
     * Whether {@code published_at} has a default, which makes the relay ignore new rows. See {@code
     * sql/65_polling.sql}.
     */
    public static boolean isTakenOver(Connection connection, TableName table) throws SQLException {
        return new Statements(connection, table).exists(TAKEN_OVER, table.sql());
    }

    public static int countShards(Connection connection, TableName table) throws SQLException {
        return Integer.parseInt(new Statements(connection, table)
                .run("SELECT count(*) FROM {outbox_shard}")
                .get(0));
    }

    private static Map<String, String> types(Connection connection, TableName table) throws SQLException {
        String query = """
                SELECT a.attname, t.typname FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
                WHERE a.attrelid = to_regclass(?) AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum""";
        Map<String, String> types = new LinkedHashMap<>();
        Jdbc.list(connection, query, row -> Map.entry(row.getString(1), row.getString(2)), table.sql())
                .forEach(column -> types.put(column.getKey(), column.getValue()));
        return types;
    }

    private static String text(Connection connection, String query) throws SQLException {
        return Jdbc.list(connection, query, row -> row.getString(1)).get(0);
    }
}
