package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.connect.ConfigCheck;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class WorkerChecksTest {

    private static final Set<String> KNOWN = Set.of("slot.name", "tasks.max", "transforms", "converters");

    @Test
    void anUnknownSettingIsReportedWithTheNearestName() {
        assertThat(problems(Map.of("slot.nmae", "x"), new ConfigCheck(KNOWN, Map.of())))
                .singleElement()
                .returns("slot.nmae", Problem::code)
                .returns(true, Problem::blocksDeployment)
                .extracting(Problem::fix)
                .asString()
                .contains("Did you mean slot.name?", "--accept slot.nmae");
    }

    /** Each plugin declares the second column. The first is its prefix, and the last is the finding's level, if any. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            value.converter  | delegate.converter.type | io.debezium.BinaryDataConverter | delegate.converter.type.schemas.enable |
            value.converter  | delegate.converter.type | io.debezium.BinaryDataConverter | schema.registry.url     |
            value.converter  | delegate.converter.type | io.debezium.BinaryDataConverter | delegate.convertr.type  | ERROR
            value.converter  | decimal.format          | OutboxConverter                 | decimal.fromat          | ERROR
            key.converter    | converter.encoding      | org.apache.kafka.StringConverter | schemas.enable         |
            header.converter | registry.url            | com.example.Converter           | registry.uri            | WARNING
            transforms.t     | field                   | com.example.Encrypt             | kms.region              |
            transforms.t     | target.type             | com.example.Encrypt             | target.region           |
            predicates.p     | pattern                 | com.example.Matches             | flags                   |
            transforms.t     | route.by.field          | io.debezium.EventRouter         | route.by.feild          | ERROR
            transforms.t     | route.by.field          | io.debezium.EventRouter         | route.by.column         | WARNING
            transforms.t     | route.by.field          | io.outboxcdc.router.OutboxRouter | anything               | ERROR
            database         | hostname                | io.debezium.PostgresConnector   | hostnmae                | ERROR
            database         | hostname                | io.debezium.PostgresConnector   | sslMode                 | ERROR
            database         | hostname                | io.debezium.PostgresConnector   | cloudSqlInstance        | WARNING
            producer.override | linger.ms              | none                            | sasl.plugin.option      |
            producer.override | linger.ms              | none                            | batch.szie              | WARNING
            admin.override   | client.id               | none                            | sasl.plugin.option      |
            config.providers | none                    | none                            | vault.param.address     |
            """)
    void aSettingThatAPluginMayReadBlocksOnlyAsAMisspelling(
            String group, String declared, String plugin, String option, Problem.@Nullable Level level) {
        String type = switch (group) {
            case "transforms.t", "predicates.p" -> group + ".type";
            case "database" -> "connector.class";
            default -> group;
        };
        ConfigCheck check = new ConfigCheck(Set.of(type, group + "." + declared), Map.of());

        List<Problem> findings = problems(Map.of(type, plugin, group + "." + option, "x"), check);

        assertThat(findings).extracting(Problem::level).isEqualTo(level == null ? List.of() : List.of(level));
        assertThat(findings)
                .filteredOn(finding -> finding.fix().contains("Remove"))
                .hasSize(plugin.endsWith("OutboxRouter") ? 1 : 0);
    }

    @Test
    void aMisspeltNameIsMeantUnlessItIsAcceptedOrTheRightOneIsThereToo() {
        ConfigCheck check = new ConfigCheck(KNOWN, Map.of());

        assertThat(new UndeclaredSettings(Map.of("slot.nmae", "x"), check).withCorrectedNames(Set.of()))
                .containsEntry("slot.name", "x");
        assertThat(new UndeclaredSettings(Map.of("slot.nmae", "x", "slot.name", "y"), check)
                        .withCorrectedNames(Set.of()))
                .containsEntry("slot.name", "y");
        assertThat(new UndeclaredSettings(Map.of("slot.nmae", "x"), check).withCorrectedNames(Set.of("slot.nmae")))
                .as("accepted, and so without effect")
                .doesNotContainKey("slot.name");
    }

    /** Debezium blames the host's name for every connection that fails. */
    @Test
    void aRefusedLoginIsReportedAsOne() {
        ConfigCheck check = new ConfigCheck(
                Set.of("database.hostname"),
                Map.of("database.hostname", List.of("FATAL: password authentication failed for user \"cdc\"")));

        assertThat(problems(Map.of("database.hostname", "db"), check))
                .singleElement()
                .extracting(Problem::fix)
                .asString()
                .contains("database.password");
    }

    @Test
    void aServerWithoutTlsIsNoProblemOfTheHostName() {
        ConfigCheck check = new ConfigCheck(
                Set.of("database.hostname"), Map.of("database.hostname", List.of("The server does not support SSL.")));

        assertThat(problems(Map.of("database.hostname", "db"), check))
                .singleElement()
                .extracting(Problem::fix)
                .asString()
                .contains("database.sslmode");
    }

    @Test
    void aMissingRootCertificateIsNamed() {
        String error = "Could not open SSL root certificate file /home/kafka/.postgresql/root.crt.";
        ConfigCheck check = new ConfigCheck(Set.of("database.hostname"), Map.of("database.hostname", List.of(error)));

        assertThat(problems(Map.of("database.hostname", "db"), check))
                .singleElement()
                .extracting(Problem::fix)
                .asString()
                .contains("database.sslrootcert");
    }

    @Test
    void aServerWithoutAFreeConnectionIsNoProblemOfAccess() {
        for (String error : List.of(
                "FATAL: sorry, too many clients already",
                "FATAL: remaining connection slots are reserved for roles with the SUPERUSER attribute",
                "FATAL: too many connections for role \"cdc\"")) {
            ConfigCheck check =
                    new ConfigCheck(Set.of("database.hostname"), Map.of("database.hostname", List.of(error)));

            assertThat(problems(Map.of("database.hostname", "db"), check))
                    .singleElement()
                    .extracting(Problem::fix)
                    .asString()
                    .contains("max_connections")
                    .doesNotContain("pg_hba.conf");
        }
    }

    @Test
    void aLoginErrorThatConnectHidesNamesEachPossibleCause() {
        ConfigCheck check = new ConfigCheck(
                Set.of("database.hostname"),
                Map.of("database.hostname", List.of("Invalid value resolved from the config provider")));

        assertThat(problems(Map.of("database.hostname", "${env:HOST}"), check))
                .singleElement()
                .extracting(Problem::fix)
                .asString()
                .contains("database.password", "database.port", "LOGIN", "pg_hba.conf");
    }

    @Test
    void settingsThatAreHandedOnAreNotUnknown() {
        Map<String, String> settings = Map.of(
                "topic.creation.default.partitions",
                "1",
                "driver.socketTimeout",
                "10",
                "topic.heartbeat.prefix",
                "beat",
                "database.connectTimeout",
                "5",
                "value.converter.schema.registry.url",
                "x",
                "converters",
                "isbn, money",
                "money.type",
                "x.Money");

        assertThat(problems(settings, new ConfigCheck(KNOWN, Map.of()))).isEmpty();
    }

    @Test
    void shippedSettingsThatAnOlderDebeziumDoesNotDeclareBlockNothing() {
        ConfigCheck older = new ConfigCheck(Set.of(), Map.of());
        Map<String, String> shipped =
                Map.of("event.converting.failure.handling.mode", "fail", "lsn.flush.mode", "connector");

        assertThat(problems(shipped, older))
                .singleElement()
                .returns("lsn.flush.mode", Problem::code)
                .returns(Problem.Level.WARNING, Problem::level);
        assertThat(problems(Map.of("lsn.flush.mode", "manual"), older))
                .singleElement()
                .returns(Problem.Level.ERROR, Problem::level);
    }

    @Test
    void aMissingClassIsReportedWithoutItsSettings() {
        Map<String, String> settings =
                Map.of("transforms.outbox.type", "x.Router", "transforms.outbox.route.by.field", "y");
        ConfigCheck check = new ConfigCheck(
                Set.of("transforms.outbox.type"),
                Map.of("transforms.outbox.type", List.of("Class x.Router not found")));

        assertThat(problems(settings, check)).extracting(Problem::code).containsExactly("transforms.outbox.type");
    }

    @Test
    void anUnknownSettingThatIsAlreadyDeployedBlocksOnlyInOurRouter() {
        Map<String, String> settings =
                Map.of("table.whitelist", "x", "transforms.outbox.type", "OutboxRouter", "transforms.outbox.old", "x");

        assertThat(problems(settings, new ConfigCheck(Set.of("transforms.outbox.type"), Map.of()), settings.keySet()))
                .hasSize(2)
                .filteredOn(Problem::blocksDeployment)
                .extracting(Problem::code)
                .containsExactly("transforms.outbox.old");
    }

    @Test
    void anUnresolvedPlaceholderIsNoWrongPassword() {
        Map<String, String> settings =
                Map.of("database.hostname", "db", "database.password", "${file:/secret:password}");
        List<String> error = List.of("The worker did not resolve it.");
        ConfigCheck check =
                new ConfigCheck(settings.keySet(), Map.of("database.hostname", error, "database.password", error));

        assertThat(problems(settings, check))
                .singleElement()
                .returns("database.password", Problem::code)
                .extracting(Problem::fix)
                .asString()
                .contains("config provider");
    }

    @Test
    void anUnknownLoginErrorIsQuotedWithoutAGuess() {
        ConfigCheck check = new ConfigCheck(
                Set.of("database.hostname"), Map.of("database.hostname", List.of("FATAL: the proxy says no")));

        assertThat(problems(Map.of("database.hostname", "db"), check))
                .singleElement()
                .returns(List.of(), Problem::steps)
                .asString()
                .contains("FATAL: the proxy says no");
    }

    private static List<Problem> problems(Map<String, String> settings, ConfigCheck check) {
        return problems(settings, check, Set.of());
    }

    private static List<Problem> problems(Map<String, String> settings, ConfigCheck check, Set<String> deployed) {
        return Findings.of(
                "worker",
                out -> new WorkerChecks(settings, out).validation(check, deployed, new CheckSession(Optional.empty())));
    }
}
