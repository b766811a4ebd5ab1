package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

class KafkaChecksTest {

    private static final String STOCK = "connector.class=PostgresConnector";

    private final Map<String, KafkaCluster.Topic> topics = new HashMap<>();
    private final Map<String, String> broker =
            new HashMap<>(Map.of("default.replication.factor", "3", "message.max.bytes", "1048588"));
    private int transactions = 1;
    private Optional<Boolean> guarded = Optional.of(true);
    private int metadata = 29;
    private Optional<Boolean> exactlyOnceWorkers = Optional.empty();
    private Set<String> names = Set.of();
    private Map<String, String> denied = Map.of();

    @ParameterizedTest
    @CsvSource({"29, 0", "30, 1", "33, 1", "34, 0"})
    void refusesBrokersThatCanLoseATransactionMarkerUnlessTheDefectIsAccepted(int level, int errors) {
        metadata = level;

        assertThat(findings()).hasSize(errors).allMatch(Problem::blocksDeployment);
        assertThat(findings("accept.broker.defect=KAFKA_20734")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"30, 4.3.3, 0", "33, 4.4.1, 0", "33, 4.4.0-vendor.2, 0", "33, 4.3.3, 1", "30, 4.3.2, 1", "30, yes, 1"})
    void aDeclaredFixCountsOnlyForTheMinorVersionThatTheBrokersRun(int level, String release, int warnings) {
        metadata = level;

        assertThat(findings("fixed.broker.version=" + release)).hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource({"true, [ERROR]", "false, []", ", [INFO]"})
    void theWorkersDecideWhetherAnAtLeastOnceConfigurationAvoidsThat(Boolean exactlyOnce, String severities) {
        metadata = 33;
        exactlyOnceWorkers = Optional.ofNullable(exactlyOnce);

        assertThat(findings("exactly.once.support=requested").stream()
                        .map(Problem::level)
                        .toList())
                .hasToString(severities);
    }

    @Test
    void allowedTopicsCollideWithEachOtherAndWithExistingOnes() {
        assertThat(findings(".route.topic.allow.list=line.item,line_item")).hasSize(1);

        names = Set.of("outbox.event.line_item", "shop.order");
        assertThat(findings(".route.topic.allow.list=order, line.item"))
                .singleElement()
                .asString()
                .contains("[route.topic.allow.list]", "outbox.event.line.item", "outbox.event.line_item");
        assertThat(findings(".route.topic.allow.list=order, line_item")).isEmpty();
        assertThat(findings(".route.topic.allow.list=order", ".route.topic.replacement=shop_${routedByValue}"))
                .hasSize(1);
    }

    @Test
    void warnsOfTransactionVersionTwoWithTheStockConnector() {
        transactions = 2;

        assertThat(findings()).isEmpty();
        assertThat(findings("connector.class=PostgresConnector"))
                .extracting(Problem::code, Problem::level)
                .contains(tuple("TRANSACTION_VERSION", Problem.Level.WARNING));
    }

    @ParameterizedTest
    @CsvSource({
        "outbox.event.order, max.message.bytes, 500000, TOPIC_MAX_MESSAGE_BYTES, WARNING",
        "outbox.dead-letter, max.message.bytes, 500000, TOPIC_MAX_MESSAGE_BYTES, ERROR",
        "__debezium-heartbeat.outbox, max.message.bytes, 100, TOPIC_MAX_MESSAGE_BYTES, ERROR",
        "outbox.dead-letter, cleanup.policy, 'compact,delete', TOPIC_COMPACTED, ERROR",
        "outbox.dead-letter, retention.ms, 604800000, DEAD_LETTERS_EXPIRE, WARNING",
        "outbox.dead-letter, retention.bytes, 1000000, DEAD_LETTERS_EXPIRE, WARNING",
        "outbox.event.order, cleanup.policy, compact, TOPIC_COMPACTED, WARNING",
        "outbox.event.order, message.timestamp.before.max.ms, 1000, TOPIC_TIMESTAMP_LIMIT, WARNING",
        "outbox.event.order, message.timestamp.after.max.ms, 1000, TOPIC_TIMESTAMP_LIMIT, WARNING",
        "connect-offsets, segment.bytes, 1073741824, OFFSETS_TOPIC_SEGMENTS, WARNING"
    })
    void namesTheTopicThatCanRejectRecords(String name, String key, String value, String code, Problem.Level severity) {
        topic(name, 3, Map.of(key, value));
        topic("unrelated", 1, Map.of(key, value));

        assertThat(findings(".table.field.event.timestamp=created_at"))
                .extracting(Problem::code, Problem::subject, Problem::level)
                .containsExactly(tuple(code, "topic " + name, severity));
    }

    @ParameterizedTest
    @CsvSource({
        "connector.class=io.outboxcdc.router.OutboxConnector, [INFO]",
        "connector.class=io.debezium.connector.postgresql.PostgresConnector, [ERROR]",
        ".type=io.debezium.transforms.outbox.EventRouter, [ERROR]"
    })
    void anAgeLimitIsAcceptedWhereTheRouterReplacesOldTimes(String change, String severities) {
        topic("outbox.event.order", 3, Map.of("message.timestamp.before.max.ms", "3600000"));

        assertThat(timestampSeverities(change)).hasToString(severities);
    }

    @Test
    void theRouterDoesNotKnowTheAgeLimitOfANewOrRenamedTopic() {
        broker.put("log.message.timestamp.before.max.ms", "3600000");
        assertThat(timestampSeverities()).containsExactly(Problem.Level.WARNING);

        broker.remove("log.message.timestamp.before.max.ms");
        topic("shop.order", 3, Map.of("message.timestamp.before.max.ms", "3600000"));
        assertThat(timestampSeverities(
                        "transforms=outbox,rename",
                        "transforms.rename.type=org.apache.kafka.connect.transforms.RegexRouter",
                        "transforms.rename.regex=outbox.event.(.*)",
                        "transforms.rename.replacement=shop.$1"))
                .containsExactly(Problem.Level.ERROR);
    }

    private List<Problem.Level> timestampSeverities(String... changes) {
        return findings(Stream.concat(Stream.of(".table.field.event.timestamp=created_at"), Stream.of(changes))
                        .toArray(String[]::new))
                .stream()
                .filter(finding -> finding.code().equals("TOPIC_TIMESTAMP_LIMIT"))
                .map(Problem::level)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "14, 1", "19, 0", "29, 0"})
    void onlyBrokersBefore37NeedMoreInSyncReplicasThanATopicHas(int level, int warnings) {
        metadata = level;
        topic("connect-offsets", 3, Map.of("min.insync.replicas", "4"));

        assertThat(findings()).hasSize(warnings).allMatch(found -> found.code().equals("TOPIC_MIN_ISR"));
    }

    @Test
    void kafkasDefaultReplicationFactorLeavesOneCopyOnlyOfTopicsThatTheTaskDoesNotCreate() {
        broker.put("default.replication.factor", "1");
        topic("outbox-connect-offsets", 1, Map.of("cleanup.policy", "compact"));

        assertThat(objectsOf("TOPIC_NOT_REPLICATED")).containsExactly("topic outbox-connect-offsets");
        assertThat(objectsOf("TOPIC_NOT_REPLICATED", STOCK))
                .containsExactly("new topic __debezium-heartbeat.outbox", "topic outbox-connect-offsets");
        assertThat(objectsOf("TOPIC_NOT_REPLICATED", "topic.creation.default.replication.factor=1"))
                .contains("new topic outbox.event.*");
    }

    @Test
    void newTopicsInheritTheBrokersLimitUnlessConnectOverridesIt() {
        broker.put("message.max.bytes", "65536");

        assertThat(findings()).extracting(Problem::code).containsOnly("TOPIC_MAX_MESSAGE_BYTES");
        assertThat(findings("producer.override.batch.size=262144"))
                .extracting(Problem::code)
                .containsOnly("TOPIC_MAX_MESSAGE_BYTES", "producer.override.batch.size");
        assertThat(findings("topic.creation.default.max.message.bytes=2000000")).isEmpty();
        assertThat(findings(".max.record.bytes=65436", "producer.override.batch.size=16384"))
                .isEmpty();
    }

    @Test
    void aNewDeadLetterTopicExpiresOnlyByItsOwnGroupOrIfRenamedUnderDebeziumsClass() {
        broker.put("log.retention.hours", "168");

        assertThat(findings(".dead.letter.topic=letters", "topic.creation.default.retention.ms=1000"))
                .isEmpty();
        assertThat(objectsOf("DEAD_LETTERS_EXPIRE", STOCK)).isEmpty();
        assertThat(objectsOf(
                        "DEAD_LETTERS_EXPIRE",
                        STOCK,
                        "transforms=outbox,prefix",
                        "transforms.prefix.type=org.apache.kafka.connect.transforms.RegexRouter",
                        "transforms.prefix.regex=(.*)",
                        "transforms.prefix.replacement=prod.$1"))
                .containsExactly("new topic prod.outbox.dead-letter");
        assertThat(findings(
                        "topic.creation.groups=letters",
                        "topic.creation.letters.include=.*letter",
                        "topic.creation.letters.retention.ms=1000"))
                .singleElement()
                .asString()
                .contains("[DEAD_LETTERS_EXPIRE]", "topic.creation.letters.retention.ms=-1");
    }

    @Test
    void reportsADeadLetterTopicThatNothingCreates() {
        broker.put("auto.create.topics.enable", "false");

        assertThat(findings()).isEmpty();
        assertThat(objectsOf("TOPIC_MISSING", STOCK)).contains("new topic outbox.dead-letter");
        assertThat(objectsOf("TOPIC_MISSING", STOCK, "topic.creation.default.partitions=-1"))
                .isEmpty();
    }

    private List<String> objectsOf(String code, String... changes) {
        return findings(changes).stream()
                .filter(finding -> finding.code().equals(code))
                .map(Problem::subject)
                .toList();
    }

    @Test
    void ofTheTopicsThatNothingCreatesOnlyTheHeartbeatsBlockADeployment() {
        String heartbeats = "__debezium-heartbeat.outbox";
        assertThat(blockedByMissingTopic(STOCK)).isEmpty();
        broker.put("auto.create.topics.enable", "false");

        assertThat(blockedByMissingTopic(STOCK)).containsExactly("new topic " + heartbeats);
        assertThat(blockedByMissingTopic(STOCK, "heartbeat.interval.ms=0")).isEmpty();
        denied = Map.of(heartbeats, "Grant Describe.");
        assertThat(blockedByMissingTopic(STOCK)).isEmpty();
        denied = Map.of();
        topic(heartbeats, 3, Map.of());
        assertThat(blockedByMissingTopic(STOCK)).isEmpty();
    }

    private Stream<String> blockedByMissingTopic(String... changes) {
        return findings(changes).stream()
                .filter(finding -> finding.code().equals("TOPIC_MISSING") && finding.blocksDeployment())
                .map(Problem::subject);
    }

    @ParameterizedTest
    @CsvSource({
        "2, true, false, ''",
        "2, false, false, DELIVERY_GUARD_UNAVAILABLE=WARNING TRANSACTION_VERSION=WARNING",
        "1, false, false, DELIVERY_GUARD_UNAVAILABLE=WARNING",
        "2, , true, TRANSACTION_VERSION=INFO",
        "2, , false, TRANSACTION_VERSION=WARNING",
        "1, , true, ''"
    })
    void onlyAConfirmedGuardHidesTheCommitRace(
            int version, @Nullable Boolean state, boolean required, String expected) {
        transactions = version;
        guarded = Optional.ofNullable(state);

        assertThat(findings("delivery.guard.required=" + required).stream()
                        .map(finding -> finding.code() + "=" + finding.level())
                        .sorted()
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void aConnectorThatDoesNotRequireExactlyOnceGetsNoNoteAboutAnUnconfirmedGuard() {
        transactions = 2;
        guarded = Optional.empty();

        assertThat(findings("exactly.once.support=requested"))
                .extracting(Problem::code)
                .doesNotContain("TRANSACTION_VERSION");
    }

    @ParameterizedTest
    @CsvSource({"tasks.max=1, false", "delivery.guard.required=false, true", "connector.class=PostgresConnector, true"})
    void aFirstDeploymentReportsTheCommitRaceOnlyIfTheTaskCanRunUnguarded(String change, boolean reported) {
        KafkaCluster kafka =
                new KafkaCluster(3, metadata, 2, new ConnectorSettings(broker), names, topics, exactlyOnceWorkers);

        List<Problem> found =
                Checks.run(Shipped.with(change), new Facts("outbox", List.of(), Optional.empty(), Optional.of(kafka)));

        assertThat(found)
                .filteredOn(finding -> finding.code().equals("TRANSACTION_VERSION"))
                .hasSize(reported ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({
        "30, connector.class=PostgresConnector, false",
        "2400, connector.class=PostgresConnector, true",
        "2400, errors.tolerance=all, true",
        "2400, producer.override.partitioner.class=Custom, true",
        "9000, tasks.max=1, false",
        "2400, producer.override.batch.size=1000000, true",
        "30000, tasks.max=1, true"
    })
    void warnsOfAProducerBufferThatIsTooSmallForThePartitionsUntilItsAdviceIsFollowed(
            int partitions, String change, boolean warns) {
        for (String name : List.of("outbox.event.order", "outbox.event.invoice", "unrelated")) {
            topics.put(name, new KafkaCluster.Topic(partitions / 2, 3, new ConnectorSettings(Map.of())));
        }
        names = topics.keySet();

        List<Problem> found = findings(change).stream()
                .filter(finding -> finding.code().equals("PRODUCER_BUFFER"))
                .toList();

        assertThat(found).hasSize(warns ? 1 : 0).noneMatch(Problem::blocksDeployment);
        Stream<String> advice = Pattern.compile("producer[.a-z]+=\\d+")
                .matcher(found.toString())
                .results()
                .map(MatchResult::group);
        Stream<String> kept = Stream.of(change).filter(setting -> !setting.contains("batch.size"));
        assertThat(findings(Stream.concat(kept, advice).toArray(String[]::new)))
                .extracting(Problem::code)
                .doesNotContain("PRODUCER_BUFFER");
    }

    private void topic(String name, int replicas, Map<String, String> settings) {
        topics.put(name, new KafkaCluster.Topic(1, replicas, new ConnectorSettings(settings)));
        names = topics.keySet();
    }

    private List<Problem> findings(String... changes) {
        KafkaCluster kafka = new KafkaCluster(
                3, metadata, transactions, new ConnectorSettings(broker), names, topics, exactlyOnceWorkers, denied);
        ConnectorFacts deployed = ConnectorFacts.assumed(
                        "outbox", Shipped.with(changes).settings().raw())
                .withOffset(Reading.known(guarded.map(guard -> new ConnectorOffset(Map.of("delivery_guard", guard)))));
        return Checks.run(
                deployed.pipeline(), new Facts("outbox", List.of(deployed), Optional.empty(), Optional.of(kafka)));
    }
}
