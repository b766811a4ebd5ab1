package io.outboxcdc.it.sql.writer;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.schema.SchemaUpgradeIT;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

/** The check's fast path must not change a verdict or an error. The oracle is the check of 0.12.0. */
@Tag("full")
class EventRulesDifferentialIT extends EachPostgresVersion {

    private static final int EVENTS = 2500;

    private static final List<String> TYPES = List.of(
            "NULL",
            "''",
            "'.'",
            "'..'",
            "'...'",
            "'.a'",
            "'a b'",
            "E'a\\n'",
            "'Größe'",
            "repeat('a', 49)",
            "repeat('a', 50)",
            "repeat('a', 236)",
            "repeat('a', 237)",
            "repeat('ä', 40)");
    private static final List<String> IDS = List.of(
            "NULL", "''", "' '", "E'\\t\\n'", "' 7'", "'!'", "'~x'", "U&'\\3000'", "U&'\\00a0'", "chr(28)", "chr(127)");
    private static final List<String> HEADER_NAMES = List.of(
            "traceparent",
            "tenant",
            "a",
            "",
            "id",
            "ID",
            "iD",
            "ids",
            "İd",
            "eventType",
            "EVENTTYPE",
            "eventTime",
            "outbox",
            "outbox.",
            "OutBox.error",
            "outbox-replay",
            "__debezium.x",
            "__DEBEZIUM.",
            "__x",
            "a\"id",
            "id\n");
    private static final List<String> HEADER_VALUES =
            List.of("'\"v\"'", "'\"v\"'", "'\"id\"'", "'1'", "'null'", "'{\"id\": 1}'", "'1e20000'");
    private static final List<String> OTHER_HEADERS = List.of("'null'", "'[]'", "'[{}]'", "'\"{\"'", "'1'", "'true'");

    /** Stored rows have short and compressed values, as an UPDATE or an INSERT from another table passes them. */
    private static final String VERDICTS = """
            CREATE FUNCTION verdict(e sample) RETURNS text LANGUAGE plpgsql AS $$
            DECLARE
                rule text;
                at_column text;
                detail text;
                hint text;
            BEGIN
                RETURN outbox_event_is_legal(e.aggregate_type, e.aggregate_id, e.event_type, e.payload, e.headers,
                    e.max_type_length, e.max_record_bytes, e.null_payload);
            EXCEPTION WHEN check_violation THEN
                GET STACKED DIAGNOSTICS rule = CONSTRAINT_NAME, at_column = COLUMN_NAME, detail = PG_EXCEPTION_DETAIL,
                    hint = PG_EXCEPTION_HINT;
                RETURN concat_ws(' | ', rule, at_column, SQLERRM, detail, hint);
            END $$""";

    private final Random random = new Random(Long.getLong("property.seed", 1));

    @ParameterizedTest
    @ValueSource(strings = {"jsonb", "json", "text", "bytea"})
    void everyEventGetsTheSameVerdictAsIn0120(String payloadType) throws Exception {
        database.apply();
        TestDatabase released = databases.create(version);
        released.install(SchemaUpgradeIT.released("0.12.0").only("10_roles.sql", "15_event_rules.sql"));
        List<String> events =
                IntStream.range(0, EVENTS).mapToObj(n -> event(n, payloadType)).toList();

        List<String> actual = verdicts(database, payloadType, events);
        List<String> expected = verdicts(released, payloadType, events);

        for (int n = 0; n < EVENTS; n++) {
            assertThat(actual.get(n)).as(events.get(n)).isEqualTo(expected.get(n));
        }
        assertThat(expected.stream().map(verdict -> verdict.split(" ", -1)[0]).distinct())
                .containsExactlyInAnyOrder(
                        "true",
                        "outbox_aggregate_type_legal",
                        "outbox_aggregate_type_length",
                        "outbox_aggregate_id_not_blank",
                        "outbox_headers_object",
                        "outbox_headers_reserved",
                        "outbox_payload_not_null",
                        "outbox_record_size");
    }

    private static List<String> verdicts(TestDatabase database, String payloadType, List<String> events)
            throws SQLException {
        database.run("""
                CREATE TABLE sample (n int, aggregate_type text, aggregate_id text, event_type text, payload %s, headers jsonb,
                    max_type_length int, max_record_bytes int, null_payload boolean)""".formatted(payloadType), "INSERT INTO sample VALUES " + String.join(", ", events), VERDICTS);
        return database.query("SELECT verdict(sample) FROM sample ORDER BY n");
    }

    /** Most values are ordinary, so that one unusual value decides. */
    private String event(int n, String payloadType) {
        int limit = pick(List.of(1000, 20_000, 100_000, 1_000_000));
        return "(%d, %s, %s, %s, %s, %s, %d, %d, %b)"
                .formatted(
                        n,
                        rarely() ? pick(TYPES) : "'order'",
                        rarely() ? pick(IDS) : rarely() ? text(limit) : "'7'",
                        rarely() ? "NULL" : rarely() ? text(limit) : "'Placed'",
                        rarely() ? "NULL" : payload(limit, payloadType),
                        random.nextInt(3) == 0 ? "NULL" : headers(limit),
                        pick(List.of(49, 236)),
                        limit,
                        random.nextBoolean());
    }

    /** Such numbers are stored in a few bytes, so the verdict shows whether the check has measured the text. */
    private String payload(int limit, String type) {
        String json = rarely()
                ? "'[' || repeat('1e131071,', %d) || '1]'".formatted(limit / 131_071 + 1)
                : "'\"' || %s || '\"'".formatted(rarely() ? text(limit) : "'small'");
        return "(%s)::%s".formatted(json, type);
    }

    private String headers(int limit) {
        if (rarely()) {
            return pick(OTHER_HEADERS) + "::jsonb";
        }
        return IntStream.range(0, random.nextInt(3))
                .mapToObj(header -> "'%s', %s"
                        .formatted(
                                random.nextBoolean() ? "traceparent" : pick(HEADER_NAMES),
                                rarely() ? text(limit) : pick(HEADER_VALUES) + "::jsonb"))
                .collect(Collectors.joining(", ", "jsonb_build_object(", ")"));
    }

    /** Near the size from which the check measures an event, or above it, or near the limit. */
    private String text(int limit) {
        int size = pick(List.of(limit / 500, limit / 500, limit / 100, Math.min(limit, 100_000)));
        return "repeat('x', %d)".formatted(Math.max(1, size + 20 - random.nextInt(250)));
    }

    private boolean rarely() {
        return random.nextInt(6) == 0;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
