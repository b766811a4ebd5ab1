package io.outboxcdc.it.containers;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.containers.ComposeStack.RECOVERY;
import static io.outboxcdc.it.containers.ComposeStack.UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A Compose stack keeps its data, and takes a new release, new passwords and changed sources with the next "up". */
@Tag("docker")
class ComposeChangesIT {

    private static final String TOPIC = "outbox.event.kept";
    private static final String CONTAINERS = "docker compose ps -q postgres kafka connect monitor prometheus | sort";

    private static final List<UUID> written = new ArrayList<>();
    private static ComposeStack stack;
    private static String shopPassword = "shop";

    @BeforeAll
    static void upgradeTheVolumesOfARelease() throws Exception {
        stack = new ComposeStack();
        String release = "cd '" + ReleasedBuild.V0_12_0.home() + "'\n";
        stack.run(release + "docker compose build; docker compose up -d connector monitor");
        assertAllEventsArriveOnce();
        stack.run(release + "docker compose stop connect");
        write();
        // Unlike "down", this also removes the anonymous volumes.
        stack.run(release + "docker compose rm --stop --force -v");

        stack.run(UP);
    }

    @AfterAll
    static void endAndLeaveNothing() throws Exception {
        stack.close();
    }

    @Test
    void theEventsThatAReleaseDeliveredOrLeftInItsSlotArriveOnce() throws Exception {
        assertAllEventsArriveOnce();
        assertThat(stack.run("docker compose exec -T monitor outboxctl verify")).contains("Clean:");
    }

    @ParameterizedTest
    @CsvSource({"OUTBOX_CDC_PASSWORD, OUTBOX_DB_PASSWORD", "OUTBOX_UPKEEP_PASSWORD, OUTBOX_MAINTENANCE_PASSWORD"})
    void aRenamedVariableIsRefusedBeforeAPasswordChanges(String former, String current) throws Exception {
        String passwords = "SELECT rolpassword FROM pg_authid ORDER BY rolname";
        String before = stack.sql(passwords);

        assertThat(stack.run("export %s=my-secret; %s || docker compose logs schema".formatted(former, UP)))
                .contains(former, current)
                .doesNotContain("my-secret");
        assertThat(stack.sql(passwords)).isEqualTo(before);

        stack.run(UP);
        assertAllEventsArriveOnce();
    }

    @Test
    void everyLoginTakesItsNewPassword() throws Exception {
        String odd = "a:b\\c \"d\" #$e é";
        stack.run("""
                cat >>.env <<'END'
                POSTGRES_PASSWORD='%1$s1'
                OUTBOX_DB_PASSWORD='%1$s2'
                OUTBOX_MONITOR_PASSWORD='%1$s3'
                OUTBOX_MAINTENANCE_PASSWORD='%1$s4'
                SHOP_PASSWORD='%1$s5'
                END
                """.formatted(odd) + UP);
        shopPassword = odd + 5;

        Map<String, Integer> suffixes = Map.of(
                "postgres", 1, "outbox_cdc", 2, "outbox_monitor", 3, "outbox_maintenance", 4, "outbox_recovery", 4);
        for (Map.Entry<String, Integer> role : suffixes.entrySet()) {
            try (Connection connection =
                    stack.login(role.getKey(), odd + role.getValue()).connect()) {
                assertThat(connection.getMetaData().getUserName()).isEqualTo(role.getKey());
            }
        }
        assertThatThrownBy(() -> stack.login("postgres", "postgres").connect().close())
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("28P01"));
        assertAllEventsArriveOnce();
        assertThat(stack.run("docker compose exec -T monitor outboxctl verify")).contains("Clean:");
    }

    @Test
    void aSecondUpCompilesNothingAndKeepsTheContainers() throws Exception {
        String before = stack.run(CONTAINERS);

        assertThat(stack.run("echo '// A test is no input of an image.' >>cli/src/test/Changed.java; " + UP))
                .doesNotContain("Building Outbox CDC");
        assertThat(stack.run(CONTAINERS)).isEqualTo(before);
    }

    @Test
    void aChangedSourceFileReachesTheImageWithOneCompilation() throws Exception {
        assumeTrue(ComposeStack.buildsFromSource(), "MAVEN_IMAGE is empty");
        String word = UUID.randomUUID().toString();

        String build = stack.run("""
                file=cli/src/main/java/io/outboxcdc/cli/deploy/DeployCommand.java
                changed=$(sed 's/Check and show the changes only/%s/' $file)
                echo "$changed" >$file
                """.formatted(word) + UP);

        assertThat(build).containsOnlyOnce("Building Outbox CDC: outboxctl");
        assertThat(stack.run("docker compose exec -T monitor outboxctl deploy --help"))
                .contains(word);
    }

    private static UUID write() throws SQLException {
        UUID id = new OutboxTable(stack.login("shop", shopPassword))
                .insert(OutboxRow.of("kept").key("7"));
        written.add(id);
        return id;
    }

    private static void assertAllEventsArriveOnce() throws SQLException {
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            topics.await(TOPIC, write(), RECOVERY);
            assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
        }
    }
}
