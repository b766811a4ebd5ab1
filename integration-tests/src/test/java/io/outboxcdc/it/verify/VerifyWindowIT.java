package io.outboxcdc.it.verify;

import io.outboxcdc.it.fixture.VerifyRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

import static io.outboxcdc.it.fixture.VerifyRun.NOT_CLEAN;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@code verify} on time windows. Every fault must belong to some window. */
@Tag("full")
class VerifyWindowIT extends VerifiedPipeline {

    /** Only then are the topics read a second time, from their beginnings. */
    @Test
    void aLostRowIsFoundSinceATimeAlsoWhereItsTopicHoldsOlderRecords() throws Exception {
        List<String> rows = insertBehindTheSlot("aged", 2);
        send("outbox.event.aged", UUID.randomUUID().toString(), Instant.now().minus(Duration.ofDays(1)));
        send("outbox.event.aged", rows.get(0));

        VerifyRun run = verify("--aggregate-type", "aged", "--since", "1h", "--look-back", "1h");

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactly(rows.get(1));
    }

    /** A run before the commit cannot see the row, so the next window must include it. */
    @Test
    void aRowOfALongTransactionBelongsToTheTimeOfItsCommit() throws Exception {
        Instant since;
        try (Connection connection = pipeline.stack().postgres().connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload)"
                    + " VALUES (gen_random_uuid(), 'long', '1', 'Begun', '{}')");
            since = Instant.now();
            connection.commit();
        }

        for (String order : List.of("commit-time", "none", "aggregate_id")) {
            VerifyRun run = verify("--aggregate-type", "long", "--since", since.toString(), "--order-by", order);

            run.assertClean();
            assertThat(run.result().output()).containsPattern("rows compared +1\\b");
        }
    }

    @Test
    void anEventThatIsOvertakenAcrossAnEdgeShowsOnBothSides() throws Exception {
        List<String> rows = insertBehindTheSlot("edge", 2);
        String edge = timeOf(rows.get(1));
        send("outbox.event.edge", rows.get(1));
        send("outbox.event.edge", rows.get(0));

        for (String side : List.of("--since", "--until")) {
            VerifyRun run = verify("--aggregate-type", "edge", side, edge);

            run.result().expect(NOT_CLEAN);
            assertThat(run.ids("out_of_order")).containsExactly(rows.get(0));
            assertThat(run.count("rows")).isEqualTo(1);
        }
    }

    /** An old fault must not fail every later window. */
    @Test
    void faultsAmongRowsOutsideAWindowAreNotItsOwn() throws Exception {
        List<String> rows = insertBehindTheSlot("bygone", 4);
        for (int sent : List.of(2, 1, 1, 3)) {
            send("outbox.event.bygone", rows.get(sent));
        }

        VerifyRun run = verify("--aggregate-type", "bygone", "--since", timeOf(rows.get(3)));

        run.assertClean();
    }

    @Test
    void theDuplicateOfAnOldRecordIsFoundUnlessTheLookBackIsCutShort() throws Exception {
        String id = insertBehindTheSlot("echo", 1).get(0);
        send("outbox.event.echo", id, Instant.now().minus(Duration.ofDays(1)));
        send("outbox.event.echo", id);

        assertThat(verify("--aggregate-type", "echo", "--since", "1h").ids("duplicated"))
                .containsExactly(id);
        VerifyRun quick = verify("--aggregate-type", "echo", "--since", "1h", "--look-back", "1h");
        assertThat(quick.ids("duplicated")).isEmpty();
        assertThat(quick.result().output()).contains("Because of --look-back, duplicates");
        assertThat(quick.json().path("read_since").isTextual()).isTrue();
    }

    /** A restart with at-least-once delivery must not look like reordering. */
    @Test
    void aDuplicateWhoseFirstRecordLiesBeforeTheLookBackIsNotLate() throws Exception {
        List<String> rows = insertBehindTheSlot("resent", 2);
        send("outbox.event.resent", rows.get(0), Instant.now().minus(Duration.ofDays(1)));
        send("outbox.event.resent", rows.get(1));
        send("outbox.event.resent", rows.get(0));

        VerifyRun run = verify("--aggregate-type", "resent", "--since", timeOf(rows.get(1)), "--look-back", "1h");

        run.assertClean();
    }

    /** The old row's record must not count for the new row. */
    @ParameterizedTest
    @CsvSource({"reused, P3D", "reused_sent_late, PT0S"})
    void aLookBackHidesNoLossOfAnIdThatWasUsedBeforeAndMakesNoDuplicateOfIt(String table, Duration ageOfOldRecord)
            throws Exception {
        String id = UUID.randomUUID().toString();
        createTable(table, "seq bigint");
        outbox.execute(
                "INSERT INTO %1$s VALUES ('%2$s', 'reused', '1', now() - interval '3 days', 1), ('%2$s', 'reused', '1', now(), 2)"
                        .formatted(table, id));
        String[] window = {"--table", table, "--topics", table, "--since", "1h", "--look-back", "1h"};
        send(table, id, Instant.now().minus(ageOfOldRecord));

        VerifyRun run = verify(window);

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactly(id);

        send(table, id);
        verify(window).assertClean();
    }

    @Test
    void aChoiceOfTypesHidesNoLossOfAnIdThatAnotherTypeHasTooAndMakesNoDuplicateOfIt() throws Exception {
        String id = UUID.randomUUID().toString();
        createTable("shared", "seq bigint");
        outbox.execute("INSERT INTO shared VALUES ('%1$s', 'pay', '1', now(), 1), ('%1$s', 'ship', '1', now(), 1)"
                .formatted(id));
        String[] ships = {"--table", "shared", "--topics", "shared.*", "--aggregate-type", "ship"};
        send("shared.pay", id);

        VerifyRun run = verify(ships);

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactly(id);
        assertThat(run.count("rows")).isEqualTo(1);

        send("shared.ship", id);
        verify(ships).assertClean();
    }

    @Test
    void aPayloadThatIsNotJsonHasNoPlaceInTheOrderAndStopsNothing() throws Exception {
        String id = UUID.randomUUID().toString();
        createTable("texts", "payload text");
        outbox.execute(
                "INSERT INTO texts VALUES (gen_random_uuid(), 'text', '1', now() - interval '3 days', '{no json'),"
                        + " ('" + id + "', 'text', '1', now(), '{\"version\": 1}')");
        send("texts.topic", id);

        verify("--table", "texts", "--topics", "texts.topic", "--since", "1h", "--order-by", "payload:/version")
                .assertClean();
    }

    private static String timeOf(String id) throws SQLException {
        try (Connection connection = pipeline.stack().postgres().connect();
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT created_at FROM public.outbox WHERE id = '" + id + "'")) {
            row.next();
            return row.getTimestamp(1).toInstant().toString();
        }
    }
}
