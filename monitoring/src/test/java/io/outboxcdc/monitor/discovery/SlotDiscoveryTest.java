package io.outboxcdc.monitor.discovery;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.monitor.config.NamedInFile;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** What the monitor watches before a search has succeeded. Nothing here connects. */
class SlotDiscoveryTest {
    private static final String DATABASE = "localhost:5432/shop";
    private static final Map<String, String> ENVIRONMENT =
            Map.of("JDBC_URL", "postgresql://monitor@" + DATABASE, "CONNECT_URL", "http://localhost:8083");
    private static final Binding SHOP =
            new Binding("shop", "debezium", "dbz_publication", "public.events", "alias:5432/shop", true, 0);

    @TempDir
    private Path folder;

    @Test
    void theDefaultConnectorIsHiddenUntilASearchAcceptsIt() throws Exception {
        Map<String, ConnectorFacts> deployed =
                Map.of("outbox", connector("outbox", "db"), "other", connector("other", "db"));

        assertThat(discovery("").filter(deployed, Set.of("outbox"))).containsOnlyKeys("other");
    }

    @Test
    void aConnectorThatTheFileNamesIsNeverHidden() throws Exception {
        assertThat(discovery("database.main.slot.outbox.connector=main/mine").admits("mine"))
                .isTrue();
    }

    @Test
    void aStateFileWithoutBindingsKeepsItsDefaultConnectorButDoesNotConfirmIt() throws Exception {
        SlotDiscovery discovery = discovery("");

        discovery.restoreDefault(Set.of("main/outbox"), Set.of("main/outbox"));

        assertThat(discovery.admits("outbox")).isTrue();
        assertThat(discovery.bindings().get(0).bound(Map.of())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        DATABASE + ", '', debezium",
        DATABASE + ", database.main.slot.outbox.accept=snapshot.mode, outbox debezium",
        "elsewhere:5432/shop, '', outbox"
    })
    void savedBindingsApplyToTheirDatabaseAndBesideAConfiguredSlot(String database, String option, String slots)
            throws Exception {
        SlotDiscovery discovery = discovery(option);

        discovery.restore(new Bindings(database, List.of(SHOP), Set.of(), false));

        assertThat(discovery.configuration().databases().get(0).slots())
                .map(ExpectedSlot::slot)
                .containsExactly(slots.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"false, moved, true", "true, alias, true", "true, theirs, false"})
    void aConnectorIsUnboundOnlyIfItWasDeletedAndReturnsWithAnotherAddress(
            boolean deleted, String host, boolean bound) {
        Bindings bindings = new Bindings(DATABASE, List.of(deleted ? SHOP.afterAbsence() : SHOP), Set.of(), false);

        assertThat(bindings.bound(Map.of("shop", connector("shop", host))).contains("shop"))
                .isEqualTo(bound);
    }

    private SlotDiscovery discovery(String option) throws Exception {
        Path file = Files.writeString(folder.resolve("monitor.properties"), option);
        return SlotDiscovery.of(
                        ConfigurationReader.read(file, ENVIRONMENT, AlertRule.names()),
                        new NamedInFile(Set.of(), option.contains(".connector=") ? Set.of("main") : Set.of()),
                        ENVIRONMENT)
                .orElseThrow();
    }

    private static ConnectorFacts connector(String name, String host) {
        return new ConnectorFacts(
                name,
                "",
                new ReportedState(name, RunState.RUNNING, "", List.of()),
                Map.of("database.hostname", host, "database.dbname", "shop"),
                Reading.unknown(""));
    }
}
