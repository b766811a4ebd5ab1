package io.outboxcdc.monitor.config;

import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ConfigurationReaderTest {

    private static final Set<String> RULES = Set.of("OutboxSlotMissing");
    private static final Map<String, String> LEAST = Map.of(
            "databases", "shop",
            "database.shop.jdbc.url", "jdbc:postgresql://db/shop",
            "database.shop.slots", "outbox");

    @Test
    void oneDatabaseWithOneSlotIsEnough() throws ConfigurationException {
        Configuration configuration = read(Map.of());

        assertThat(configuration.sampleInterval()).isEqualTo(Duration.ofSeconds(5));
        assertThat(configuration.databases()).singleElement().satisfies(database -> {
            assertThat(database.user()).isEqualTo("outbox_monitor");
            assertThat(database.slots()).singleElement().satisfies(slot -> {
                assertThat(slot.publication()).isEqualTo("outbox");
                assertThat(slot.table()).isEqualTo("public.outbox");
                assertThat(slot.connector()).isEmpty();
            });
        });
        assertThat(configuration.actions().stop()).isEqualTo(Configuration.Stop.THOSE_THAT_COULD_SKIP);
        assertThat(configuration.thresholds()).isEqualTo(Thresholds.USUAL);
    }

    /** The JDK's client cannot call them, and alerts would be told to nobody. */
    @Test
    void aUrlWithoutAHostThatCanBeCalledIsRefused() {
        for (String url : List.of("http://web_hook:8080/secret", "http://one,http://other", "http:///secret")) {
            assertThatThrownBy(() -> read(Map.of("alert.webhook.url", url)))
                    .hasMessageContaining("alert.webhook.url has no valid host")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void aTableIsNamedAsInSql() throws ConfigurationException {
        read(Map.of("database.shop.slot.outbox.table", "sales.\"Out box\""));

        assertThatThrownBy(() -> read(Map.of("database.shop.slot.outbox.table", "sales.out box")))
                .hasMessageContaining("database.shop.slot.outbox.table is 'sales.out box'");
    }

    @Test
    void aDatabaseWithoutSlotsMustDeclareThat() throws ConfigurationException {
        Configuration configuration = read(Map.of("database.shop.slots", "none"));

        assertThat(configuration.databases())
                .singleElement()
                .satisfies(database -> assertThat(database.slots()).isEmpty());
    }

    /** Masking an ordinary value such as "outbox" would also mask the slot's name in alerts. */
    @Test
    void onlySecretKafkaSettingsAreHidden() throws ConfigurationException {
        Configuration configuration = read(Map.of(
                "connect.clusters", "main",
                "connect.main.url", "http://connect:8083",
                "connect.main.kafka.bootstrap.servers", "kafka:9092",
                "connect.main.kafka.client.id", "outbox",
                "connect.main.kafka.security.protocol", "SASL_SSL",
                "connect.main.kafka.sasl.jaas.config", "Login password=one;",
                "connect.main.kafka.ssl.key.password", "other",
                "database.shop.slot.outbox.connector", "main/orders"));

        assertThat(configuration.secrets()).containsExactlyInAnyOrder("Login password=one;", "other");
    }

    @Test
    void everythingCanBeSet() throws ConfigurationException {
        Configuration configuration = read(Map.of(
                "connect.clusters", "main",
                "connect.main.url", "http://connect:8083",
                "connect.main.kafka.bootstrap.servers", "kafka:9092",
                "database.shop.slot.outbox.connector", "main/orders",
                "database.shop.password", "${env:PASSWORD}",
                "database.shop.wal.volume", "100GB",
                "alert.OutboxSlotMissing.for", "90s",
                "alert.resolve.after", "500ms",
                "action.stop", "on"));

        assertThat(configuration.databases().get(0).password()).isEqualTo("secret");
        assertThat(configuration.databases().get(0).walVolumeBytes()).hasValue(100L << 30);
        assertThat(configuration.clusters().get(0).connectors()).containsExactly("orders");
        assertThat(configuration.clusters().get(0).kafka()).containsEntry("bootstrap.servers", "kafka:9092");
        assertThat(configuration.alerts().holds()).containsEntry("OutboxSlotMissing", Duration.ofSeconds(90));
        assertThat(configuration.actions().stop()).isEqualTo(Configuration.Stop.ALL);
        assertThat(configuration.secrets()).containsExactly("secret");
        assertThat(configuration.toString()).doesNotContain("secret");
    }

    @Test
    void allProblemsAreReportedTogether() {
        assertThatThrownBy(() -> read(Map.of(
                        "sample.intervall", "5s",
                        "sample.interval", "soon",
                        "http.port", "99999",
                        "action.stop", "perhaps",
                        "database.shop.password", "${env:NOT_SET}",
                        "database.shop.slot.outbox.connector", "nowhere/x",
                        "database.shop.slot.outbux.table", "a.b")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("sample.intervall is not a known option; did you mean sample.interval?")
                .hasMessageContaining("sample.interval: 'soon' is not a duration")
                .hasMessageContaining("http.port: '99999'")
                .hasMessageContaining("action.stop: 'perhaps' is not a boolean")
                .hasMessageContaining("names the environment variable NOT_SET, which is not set")
                .hasMessageContaining("is 'nowhere/x'; use cluster/connector")
                .hasMessageContaining("did you mean database.shop.slot.outbox.table?");
    }

    @Test
    void anEmptyVariableForAReceiverIsRefusedUnlessItIsMarkedAsOptional() throws ConfigurationException {
        for (String receiver : Set.of("alert.webhook.url", "alert.alertmanager.url")) {
            assertThatThrownBy(() -> read(Map.of(receiver, "${env:EMPTY}")))
                    .hasMessageContaining(receiver)
                    .hasMessageContaining("${env:EMPTY:-}");
            assertThat(read(Map.of(receiver, "${env:EMPTY:-}")).alerts())
                    .isEqualTo(read(Map.of()).alerts());
        }
    }

    @Test
    void maintenanceIsOffUntilALoginIsGivenForIt() throws ConfigurationException {
        assertThat(read(Map.of()).upkeeps()).isEmpty();

        Configuration configuration = read(Map.of(
                "database.shop.upkeep.user", "upkeep_job",
                "database.shop.upkeep.password", "${env:PASSWORD}",
                "database.shop.upkeep.inbox.consumers", "billing.v1, mail"));

        assertThat(configuration.upkeeps()).singleElement().satisfies(upkeep -> {
            assertThat(upkeep.interval()).isEqualTo(Duration.ofMinutes(1));
            assertThat(upkeep.inboxConsumers()).containsExactly("billing.v1", "mail");
            assertThat(upkeep.inboxWindow()).isEqualTo(Duration.ofDays(30));
            assertThat(upkeep.toString()).doesNotContain("secret");
        });
        assertThatThrownBy(() -> read(
                        Map.of("database.shop.upkeep.inbox.consumers", "mail", "database.shop.upkeep.interval", "0s")))
                .hasMessageContaining(
                        "database.shop.upkeep.inbox.consumers has no effect without database.shop.upkeep.user")
                .hasMessageContaining("database.shop.upkeep.interval must be greater than 0");
    }

    @Test
    void aProblemIsReportedOnceHoweverManySlotsItConcerns() {
        assertThatThrownBy(() -> read(Map.of(
                        "connect.clusters", "not/a/name",
                        "database.shop.slots", "one,two",
                        "database.shop.slot.one.connector", "not/a/name",
                        "database.shop.slot.two.connector", "not/a/name")))
                .satisfies(problem -> assertThat(problem.getMessage())
                        .containsOnlyOnce("connect.clusters has the name 'not/a/name'"));
    }

    @Test
    void aMissingOptionIsNamedWithItsMeaning() {
        assertThatThrownBy(() -> ConfigurationReader.read(
                        ConfigurationFile.of("f", Map.of("databases", "shop"), Map.of()), RULES))
                .hasMessageContaining("database.shop.jdbc.url is missing. jdbc:postgresql://host:port/database")
                .hasMessageNotContaining("database.shop.slots");
    }

    /** A misspelled folder would silently disable the disk forecast. */
    @Test
    void aFolderForTheWalThatIsNotThereIsRefused() {
        assertThatThrownBy(() -> read(Map.of("database.shop.wal.path", "/no/such/folder")))
                .hasMessageContaining("database.shop.wal.path is '/no/such/folder', which is not a directory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:postgresql://db/shop?password=hush", "jdbc:postgresql://bob:hush@db/shop"})
    void aPasswordBelongsInAVariable(String url) {
        assertThatThrownBy(() -> read(Map.of("database.shop.jdbc.url", url)))
                .hasMessageContaining("contains a password")
                .hasMessageNotContaining("hush");
    }

    @Test
    void soDoesTheOneOfKafkaConnect() {
        assertThatThrownBy(() ->
                        read(Map.of("connect.clusters", "main", "connect.main.url", "http://bob:hush@connect:8083")))
                .hasMessageContaining("connect.main.url contains a user or password")
                .hasMessageNotContaining("hush");
    }

    /** The mistake would otherwise look like a Kafka outage. */
    @Test
    void kafkaWithoutAnAddressIsRefused() throws ConfigurationException {
        read(Map.of(
                "connect.clusters", "main",
                "connect.main.url", "http://connect:8083",
                "connect.main.kafka.bootstrap.servers", "${file:/run/kafka:servers}"));

        assertThatThrownBy(() -> read(Map.of(
                        "connect.clusters", "main",
                        "connect.main.url", "http://connect:8083",
                        "connect.main.kafka.bootstrap.server", "kafka:9092",
                        "http.port", "99999")))
                .hasMessageContaining("connect.main.kafka.bootstrap.servers is missing")
                .hasMessageContaining("there is only bootstrap.server")
                .hasMessageContaining("http.port: '99999'");
        assertThatThrownBy(() -> read(Map.of(
                        "connect.clusters", "main",
                        "connect.main.url", "http://connect:8083",
                        "connect.main.kafka.bootstrap.servers", "one:9092, two")))
                .hasMessageContaining(
                        "connect.main.kafka.bootstrap.servers must be a comma-separated list of host:port");
    }

    @Test
    void aSettingOfADatabaseOrClusterThatIsNotListedSaysSo() {
        assertThatThrownBy(() -> read(Map.of("database.billing.password", "hush", "connect.main.url", "http://c:8083")))
                .hasMessageContaining("database.billing.password refers to billing, which is not in databases")
                .hasMessageContaining("connect.main.url refers to main, which is not in connect.clusters")
                .hasMessageNotContaining("hush");
    }

    @Test
    void anAlertAddressThatIsNotHttpIsRejected() {
        assertThatThrownBy(() -> read(Map.of("alert.webhook.url", "ftp://user:hush@x")))
                .hasMessageContaining("alert.webhook.url must be host:port, or begin with http:// or https://")
                .hasMessageNotContaining("hush");
        assertThatThrownBy(() -> read(Map.of("alert.webhook.url", "http://user:hush@x")))
                .hasMessageContaining(
                        "alert.webhook.url contains a user or password; alerts are sent without authentication")
                .hasMessageNotContaining("connect.")
                .hasMessageNotContaining("hush");
    }

    @Test
    void aCadenceNeedsAWatchedSlotAndAPlausibleInterval() throws ConfigurationException {
        String key = "database.shop.slot.etl.cadence";

        assertThat(read(Map.of("database.shop.slots", "*", key, "5min"))
                        .thresholds()
                        .schedules())
                .isEqualTo(Map.of("shop/etl", Duration.ofMinutes(5)));
        assertThatThrownBy(() -> read(Map.of("database.shop.slots", "outbox", key, "5min")))
                .hasMessageContaining(key);
        for (String wrong : List.of("0s", "400d", "nightly")) {
            assertThatThrownBy(() -> read(Map.of("database.shop.slots", "*", key, wrong)))
                    .hasMessageContaining(key);
        }
    }

    private static Configuration read(Map<String, String> more) throws ConfigurationException {
        Map<String, String> all = new HashMap<>(LEAST);
        all.putAll(more);
        return ConfigurationReader.read(
                ConfigurationFile.of("monitor.properties", all, Map.of("PASSWORD", "secret", "EMPTY", "")), RULES);
    }
}
