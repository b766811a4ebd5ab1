package io.outboxcdc.it.sql;

import io.outboxcdc.cli.Outboxctl;
import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** What {@code replay} puts into the slot. */
class ReplayIT extends EachPostgresVersion {
    @Test
    void rowsOfDetachedPartitionsAreReplayedInOrderAndARejectedRowStopsNoOther() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        upkeep.pastPartition(30);
        database.run(
                Upkeep.insertFrom(30).replace("'7'", "'key-1'"),
                Events.insertWith("aggregate_id", "'key-' || n") + " FROM generate_series(2, 4) AS n");
        upkeep.round();
        database.run("ALTER TABLE outbox ADD CONSTRAINT newer CHECK (aggregate_id <> 'key-3') NOT VALID");

        assertThat(replay(3, "--since=40d --rate=2 --yes")).contains("newer");

        assertThat(Recovery.sent(database))
                .containsExactly("key-1", "key-2", "key-3", "key-4", "key-1", "key-2", "key-4");
        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo("4");
    }

    @Test
    void onlyANewNameRepeatsAReplay() throws SQLException {
        database.apply();
        database.run(Events.INSERT);

        for (String name : List.of("first", "first", "it's\\second")) {
            replay(0, "--since=1h --yes --name=" + name);
        }

        assertThat(database.insertsInSlot()).isEqualTo(3);
        assertThat(database.one("SELECT headers ->> 'outbox-replay' FROM outbox"))
                .isEqualTo("it's\\second");
    }

    @Test
    void nothingChangesWithoutASelectionAConfirmationAndASlot() throws SQLException {
        database.apply();
        database.run(Events.INSERT);

        assertThat(replay(2, "--yes")).contains("--aggregate-type");
        assertThat(replay(2, "--since=1h")).contains("--yes");
        assertThat(replay(1, "--since=1h --yes --slot=absent")).contains("absent");
        replay(0, "--since=1h --yes --dry-run");
        replay(0, "--until=1h --yes");

        assertThat(database.insertsInSlot()).isEqualTo(1);
    }

    private String replay(int exitCode, String options) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int actual =
                Outboxctl.run(Map.of("JDBC_URL", database.url("postgres")), out, out, ("replay " + options).split(" "));
        assertThat(actual).as(text.toString()).isEqualTo(exitCode);
        return text.toString();
    }
}
