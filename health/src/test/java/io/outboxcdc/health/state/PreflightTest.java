package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.sql.internal.task.OutboxName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

class PreflightTest {

    private static final Path SHIPPED = Path.of("..", "connector-configs", "outbox-connector.json");

    @Test
    void theShippedConnectorHasNoFindings() throws IOException {
        assertThat(findings(shipped())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "errors.tolerance, all, rows that fail are dropped",
        "slot.drop.on.stop, true, [slot.drop.on.stop]",
        "heartbeat.interval.ms, , [heartbeat.interval.ms]",
        "publication.autocreate.mode, all_tables, publication.autocreate.mode=all_tables",
        "publication.autocreate.mode, filtered, [publication.autocreate.mode]"
    })
    void unsafeConnectorSettingsAreExplained(String setting, String value, String finding) throws IOException {
        Map<String, String> config = shipped();
        if (value == null) {
            config.remove(setting);
        } else {
            config.put(setting, value);
        }

        assertThat(findings(config)).singleElement().asString().contains("connector outbox: ", finding);
    }

    /** The monitor cannot check the offset of a connector that was renamed. */
    @Test
    void aSlotThatIsReadByAConnectorOfAnotherNameIsReported() {
        assertThat(Preflight.ofWatch(healthy().noConnector().build()))
                .hasValueSatisfying(finding -> assertThat(finding)
                        .contains("no connector main/outbox", "database.shop.slot.outbox.connector"));
        assertThat(Preflight.ofWatch(healthy().build())).isEmpty();
        assertThat(Preflight.ofWatch(healthy().noConnector().inactive().build()))
                .as("that is a state")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "heartbeat.action.query, '', true",
        "heartbeat.action.query, UPDATE outbox_heartbeat SET at = now(), true",
        "heartbeat.action.query, UPDATE public.beat SET at = now(), false",
        "database.initial.statements, '', true",
        "database.initial.statements, SET lock_timeout = 1, true",
        "database.initial.statements, SELECT pg_logical_emit_message(), false"
    })
    void onlyDebeziumsClassNeedsHeartbeatsThatWrite(String setting, String value, boolean warns) throws IOException {
        Map<String, String> config = shipped();
        config.put(setting, value);
        SampleBuilder server = healthy().published("outbox", "beat");
        assertThat(findings(server, "3.7.0.Final", config)).isEmpty();

        config.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");

        assertThat(findings(server, "3.7.0.Final", config))
                .filteredOn(finding -> finding.contains("[" + setting + "]"))
                .hasSize(warns ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"3.6.1.Final, true", "2.7.4.Final, true", "3.7.0.Final, false", "4.0.0.Final, false", "'', false"})
    void aDebeziumThatLosesRowsIsNamed(String version, boolean loses) throws IOException {
        Map<String, String> config = shipped();
        config.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");

        assertThat(findings(healthy(), version, config))
                .filteredOn(finding -> finding.contains("Debezium " + version + " "))
                .hasSize(loses ? 1 : 0);
        assertThat(findings(healthy(), version, shipped())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("servers")
    void unsafeServerSettingsAreExplainedWithSafeValues(SampleBuilder server, String finding) {
        assertThat(Preflight.of(server.server(), Map.of()))
                .singleElement()
                .asString()
                .contains(finding);
    }

    static Stream<Arguments> servers() {
        return Stream.of(
                arguments(healthy(), "max_slot_wal_keep_size is -1"),
                arguments(
                        healthy().disk(100 * MB, 100 * MB),
                        "ALTER SYSTEM SET max_slot_wal_keep_size = '88MB'; SELECT pg_reload_conf();"),
                arguments(healthy().slotLimit(150 * MB).disk(100 * MB, 100 * MB), "more than is safe on this disk"),
                arguments(healthy().slotLimit(MB).disk(100 * MB, 100 * MB).maxWal(150 * MB), "max_wal_size is 150 MB"),
                arguments(healthy().slotLimit(MB).walSenderTimeout(0), "wal_sender_timeout is 0"),
                arguments(
                        healthy().slotLimit(MB).publicationYoungerThanSlot(), "younger than the position of its slot"));
    }

    @Test
    void aMonitorThatDropsTheSlotNeedsNoLimitButStillWarnsOfAnUnsafeOne() {
        assertThat(Preflight.of(healthy().server(), Map.of(), true)).isEmpty();
        assertThat(Preflight.of(healthy().disk(100 * MB, 100 * MB).server(), Map.of(), true))
                .isEmpty();
        assertThat(Preflight.of(
                        healthy().slotLimit(150 * MB).disk(100 * MB, 100 * MB).server(), Map.of(), true))
                .singleElement()
                .asString()
                .contains("[max_slot_wal_keep_size]");
    }

    @Test
    void aServerWithTheAdvisedLimitHasNoFindings() {
        assertThat(Preflight.of(
                        healthy().slotLimit(88 * MB).disk(100 * MB, 100 * MB).server(), Map.of()))
                .isEmpty();
    }

    private static List<String> findings(Map<String, String> config) {
        return findings(healthy(), "3.7.0.Final", config);
    }

    private static List<String> findings(SampleBuilder server, String version, Map<String, String> config) {
        ConnectorFacts connector = new ConnectorFacts(
                "outbox",
                version,
                new ReportedState("outbox", RunState.RUNNING, "", List.of()),
                config,
                Reading.known(Optional.empty()));
        return Preflight.of(
                        server.config(config).server(),
                        Map.of("outbox", new Facts("outbox", List.of(connector), Optional.empty(), Optional.empty())))
                .stream()
                .filter(each -> each.startsWith("connector "))
                .toList();
    }

    private static Map<String, String> shipped() throws IOException {
        Map<String, String> settings =
                new HashMap<>(ConnectorFile.parse(Files.readString(SHIPPED)).settings());
        settings.putAll(new OutboxName(settings.remove(OutboxName.OPTION)).connectorDefaults());
        return settings;
    }
}
