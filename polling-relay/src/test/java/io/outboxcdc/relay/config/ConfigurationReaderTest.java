package io.outboxcdc.relay.config;

import io.outboxcdc.relay.publish.Topics;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ConfigurationReaderTest {

    private static final Map<String, String> LEAST =
            Map.of("jdbc.url", "jdbc:postgresql://db/shop", "kafka.bootstrap.servers", "kafka:9092");

    @Test
    void aDatabaseAndABrokerAreEnough() throws ConfigurationException {
        Configuration configuration = read(Map.of());

        assertThat(configuration.database().user()).isEqualTo("outbox_relay");
        assertThat(configuration.columns())
                .containsExactly("id", "aggregate_type", "aggregate_id", "event_type", "payload", "headers");
        assertThat(configuration.router()).containsEntry("table.field.event.headers", "headers");
        assertThat(configuration.topics().deadLetter()).isEqualTo("outbox.dead-letter");
        assertThat(configuration.lease()).isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void everythingCanBeSet() throws ConfigurationException {
        Configuration configuration = read(Map.of(
                "jdbc.password", "${env:PASSWORD}",
                "columns", "id, aggregate_type,aggregate_id,event_type,payload,headers,created_at",
                "kafka.security.protocol", "SSL",
                "router.dead.letter.topic", "graveyard",
                "router.on.invalid.event", "fail",
                "batch.max.rows", "7",
                "topics.create", "false"));

        assertThat(configuration.database().password()).isEqualTo("secret");
        assertThat(configuration.columns()).hasSize(7).contains("aggregate_type");
        assertThat(configuration.kafka().given()).containsEntry("security.protocol", "SSL");
        assertThat(configuration.topics()).isEqualTo(new Topics.Options(false, 0, "graveyard", "outbox.relay"));
        assertThat(configuration.batches().mostRows()).isEqualTo(7);
        assertThat(configuration.toString()).doesNotContain("secret");
        assertThat(configuration.database().toString()).doesNotContain("secret");
    }

    @Test
    void allProblemsAreReportedTogether() {
        assertThatThrownBy(() -> read(Map.of(
                        "jdbc.url", "jdbc:mysql://db?password=hush",
                        "batch.max.row", "1",
                        "batch.max.rows", "many",
                        "lease.duration.ms", "1",
                        "jdbc.password", "${env:NOT_SET}",
                        "kafka.transactional.id", "mine",
                        "kafka.acks", "1",
                        "kafka.max.in.flight.requests.per.connection", "5",
                        "router.tabel.field.event.key", "x")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("jdbc.url: not a valid PostgreSQL URL")
                .hasMessageContaining("jdbc.url contains a password")
                .hasMessageContaining("batch.max.row is not a known option; did you mean batch.max.rows?")
                .hasMessageContaining("many")
                .hasMessageContaining("lease.duration.ms")
                .hasMessageContaining("names the environment variable NOT_SET, which is not set")
                .hasMessageContaining("kafka.transactional.id is set by the relay")
                .hasMessageContaining("kafka.acks is set by the relay")
                .hasMessageContaining("kafka.max.in.flight.requests.per.connection is set by the relay")
                .hasMessageContaining("table.field.event.key")
                .hasMessageNotContaining("hush");
    }

    @Test
    void valuesUseTheSharedGrammar() throws ConfigurationException {
        Configuration configuration = read(Map.of(
                "retention.ms",
                "1h30m",
                "lease.duration.ms",
                "20000",
                "batch.max.bytes",
                "16MiB",
                "topics.create",
                "off",
                "jdbc.url",
                "postgres://me@db/shop"));

        assertThat(configuration.retention().keep()).hasMinutes(90);
        assertThat(configuration.lease()).hasSeconds(20);
        assertThat(configuration.batches().mostBytes()).isEqualTo(16 << 20);
        assertThat(configuration.topics().create()).isFalse();
        assertThat(configuration.database().url()).isEqualTo("jdbc:postgresql://db:5432/shop");
        assertThat(configuration.database().user()).isEqualTo("me");
    }

    @Test
    void genericVariablesFillGapsButNeverRedirectAConfiguredRelay() throws ConfigurationException {
        Map<String, String> exported = Map.of(
                "JDBC_URL",
                "jdbc:postgresql://up:1/x?user=u&password=hush",
                "KAFKA_BOOTSTRAP_SERVERS",
                "up:2",
                "PGUSER",
                "other");

        Configuration withoutFile = ConfigurationReader.read(ConfigurationFile.of("f", Map.of(), exported));

        assertThat(withoutFile.database().url()).isEqualTo("jdbc:postgresql://up:1/x");
        assertThat(withoutFile.database().password()).isEqualTo("hush");
        assertThat(withoutFile.kafka().given()).containsEntry("bootstrap.servers", "up:2");
        assertThat(ConfigurationReader.read(ConfigurationFile.of("f", LEAST, exported)))
                .isEqualTo(read(Map.of()));
    }

    @Test
    void missingOptionsAreNamed() {
        assertThatThrownBy(() -> ConfigurationReader.read(ConfigurationFile.of("f", Map.of(), Map.of())))
                .hasMessageContaining("jdbc.url")
                .hasMessageContaining("kafka.bootstrap.servers is missing");
    }

    @Test
    void holdingNeedsTheKeyThatChoosesTheShard() throws ConfigurationException {
        assertThat(read(Map.of()).holdLimit()).hasValue(100_000);
        assertThat(read(Map.of("router.on.invalid.event", "dead-letter")).holdLimit())
                .isEmpty();
        assertThat(read(Map.of("router.table.field.event.key", "id")).router())
                .containsEntry("on.invalid.event", "fail");
        assertThatThrownBy(() -> read(Map.of("router.on.invalid.event", "hold", "router.table.field.event.key", "id")))
                .hasMessageContaining("HOLD_UNSUPPORTED");
    }

    @ParameterizedTest
    @CsvSource({
        "delivery.guarantee, once",
        "fixed.broker.version, 4.4.0",
        "accept.broker.defect, true",
        "topics.replication.factor, -3"
    })
    void aValueThatCouldLoseEventsIsRefused(String option, String value) {
        assertThatThrownBy(() -> read(Map.of(option, value))).hasMessageContaining(option);
    }

    @ParameterizedTest
    @CsvSource({
        "router.table.include.list, public.events",
        "router.table.include.list, outbox",
        "position.topic, outbox.dead-letter"
    })
    void aValueThatDivertsEventsIsRefused(String option, String value) {
        assertThatThrownBy(() -> read(Map.of(option, value))).hasMessageContaining(option);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 7",
        "retention.ms, 0",
        "router.message.prefix, outbox",
        "kafka.partitioner.ignore.keys, TRUE",
        "kafka.partitioner.class, org.apache.kafka.clients.producer.RoundRobinPartitioner"
    })
    void aRiskyValueIsAcceptedWithAWarning(String option, String value) throws ConfigurationException {
        assertThat(read(Map.of(option, value)).warnings())
                .singleElement()
                .asString()
                .contains(option);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            router.table.include.list     | shop.events, PUBLIC.out.*
            table                         | shop."Order Events (é)"
            retention.ms                  | 1h
            kafka.partitioner.ignore.keys | false
            kafka.partitioner.class       | com.example.ByTenant
            """)
    void anOrdinaryValueIsAcceptedSilently(String option, String value) throws ConfigurationException {
        assertThat(read(Map.of(option, value)).warnings()).isEmpty();
    }

    private static Configuration read(Map<String, String> more) throws ConfigurationException {
        Map<String, String> all = new HashMap<>(LEAST);
        all.putAll(more);
        return ConfigurationReader.read(ConfigurationFile.of("relay.properties", all, Map.of("PASSWORD", "secret")));
    }
}
