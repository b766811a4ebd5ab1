package io.outboxcdc.monitor.config;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

class ConnectionDefaultsTest {
    private static final Map<String, String> EXPORTED = Map.of(
            "JDBC_URL",
            "jdbc:postgresql://up:1/x?user=u&password=hush",
            "KAFKA_BOOTSTRAP_SERVERS",
            "up:2",
            "CONNECT_URL",
            "up:3");

    @Test
    void theVariablesThatUpPrintsAreAWholeConfiguration() throws ConfigurationException {
        Configuration configuration = read(Map.of(), EXPORTED);

        assertThat(configuration.databases().get(0).jdbcUrl()).isEqualTo("jdbc:postgresql://up:1/x");
        assertThat(configuration.databases().get(0).user()).isEqualTo("u");
        assertThat(configuration.secrets()).containsExactly("hush");
        assertThat(configuration.clusters().get(0).url()).hasToString("http://up:3");
        assertThat(configuration.clusters().get(0).connectors()).containsExactly("outbox");
        assertThat(configuration.clusters().get(0).kafka()).containsEntry("bootstrap.servers", "up:2");
    }

    @ParameterizedTest
    @CsvSource({"'', OUTBOX_", "billing_, OUTBOX_BILLING_"})
    void theExportedPasswordsEnableTheLoginsOfTheMonitorsRole(String role, String variable)
            throws ConfigurationException {
        Map<String, String> environment = passwords(variable);
        environment.put("PGUSER", role + "outbox_monitor");

        Configuration configuration = read(Map.of(), environment);

        assertThat(configuration.databases().get(0).password()).isEqualTo("watch");
        assertThat(configuration.upkeeps())
                .extracting(Configuration.UpkeepTarget::user, Configuration.UpkeepTarget::password)
                .containsExactly(tuple(role + "outbox_maintenance", "delete"));
        assertThat(configuration.recoveries().values())
                .extracting(DatabaseAddress::user, DatabaseAddress::password)
                .containsExactly(tuple(role + "outbox_recovery", "recover"));
        assertThat(configuration.secrets()).containsExactlyInAnyOrder("watch", "delete", "recover");
    }

    @ParameterizedTest
    @CsvSource({"postgresql://dba@db/shop, outbox_monitor", "postgresql://db/shop, postgres"})
    void anotherRoleOnlyWatchesWhateverIsExported(String url, String user) throws ConfigurationException {
        Map<String, String> environment = passwords("OUTBOX_");
        environment.putAll(Map.of("JDBC_URL", url, "PGUSER", user));

        Configuration configuration = read(Map.of(), environment);

        assertThat(configuration.databases().get(0).password()).isEqualTo("administer");
        assertThat(configuration.upkeeps()).isEmpty();
        assertThat(configuration.recoveries()).isEmpty();
    }

    @Test
    void theWebhooksSecretUrlCanStayOffTheCommandLine() throws ConfigurationException {
        Map<String, String> environment = new HashMap<>(EXPORTED);
        environment.put("OUTBOX_WEBHOOK_URL", "https://chat.example/exported");

        assertThat(read(Map.of(), environment).alerts().webhook().orElseThrow()).hasPath("/exported");
        assertThat(read(Map.of("alert.webhook.url", "https://chat.example/file"), environment)
                        .alerts()
                        .webhook()
                        .orElseThrow())
                .hasPath("/file");
    }

    @Test
    void anEmptyUserTurnsItsJobOff() throws ConfigurationException {
        Configuration configuration =
                read(Map.of("database.main.upkeep.user", "", "database.main.recovery.user", ""), passwords("OUTBOX_"));

        assertThat(configuration.upkeeps()).isEmpty();
        assertThat(configuration.recoveries()).isEmpty();
    }

    private static Map<String, String> passwords(String prefix) {
        return new HashMap<>(Map.of(
                "JDBC_URL",
                "postgresql://db/shop",
                "PGPASSWORD",
                "administer",
                prefix + "MONITOR_PASSWORD",
                "watch",
                prefix + "MAINTENANCE_PASSWORD",
                "delete",
                prefix + "RECOVERY_PASSWORD",
                "recover"));
    }

    @Test
    void genericVariablesDoNotChangeACompleteFile() throws ConfigurationException {
        assertThat(read(file("postgres://db/shop"), EXPORTED)).isEqualTo(read(file("postgres://db/shop"), Map.of()));
    }

    @Test
    void aUrlFromAVariableMayContainThePassword() throws ConfigurationException {
        assertThat(read(file("${env:JDBC_URL}"), EXPORTED).databases().get(0).password())
                .isEqualTo("hush");
    }

    @Test
    void anOverrideIsAmbiguousWithTwoDatabases() {
        assertThatThrownBy(() -> read(Map.of("databases", "a,b"), Map.of("OUTBOX_JDBC_URL", "postgres://db/shop")))
                .hasMessageContainingAll("OUTBOX_JDBC_URL", "exactly one");
    }

    @Test
    void anUnsetVariableIsReportedWithoutItsConsequences() {
        Map<String, String> file = new HashMap<>(file("postgres://db/shop"));
        file.putAll(Map.of(
                "connect.clusters",
                "main",
                "connect.main.url",
                "${env:CONNECT_URL}",
                "connect.main.kafka.bootstrap.servers",
                "${env:BROKERS}"));

        assertThatThrownBy(() -> read(file, Map.of()))
                .hasMessageContainingAll("CONNECT_URL", "BROKERS")
                .hasMessageNotContaining("missing");
        assertThatThrownBy(() -> read(file, Map.of("CONNECT_URL", "up:3", "BROKERS", "")))
                .hasMessageEndingWith(
                        "connect.main.kafka.bootstrap.servers is empty; use a comma-separated list of host:port");
    }

    @Test
    void brokersWithoutConnectAskForItsUrl() {
        assertThatThrownBy(() -> read(file("postgres://db/shop"), Map.of("OUTBOX_KAFKA_BOOTSTRAP_SERVERS", "up:2")))
                .hasMessageContaining("--connect-url");
    }

    private static Map<String, String> file(String url) {
        return Map.of("databases", "shop", "database.shop.jdbc.url", url, "database.shop.slots", "outbox");
    }

    private static Configuration read(Map<String, String> file, Map<String, String> environment)
            throws ConfigurationException {
        return ConfigurationReader.read(ConfigurationFile.of("f", file, environment), Set.of());
    }
}
