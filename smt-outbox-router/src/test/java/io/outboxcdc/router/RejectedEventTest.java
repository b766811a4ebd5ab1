package io.outboxcdc.router;

import io.outboxcdc.router.internal.connector.output.GuardedChain;
import io.outboxcdc.router.internal.connector.output.OutputLimits;
import io.outboxcdc.router.internal.connector.output.RejectionHistory;
import io.outboxcdc.router.internal.connector.output.Stage;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

import static io.outboxcdc.router.ChainUnderTest.MAX_REJECTIONS;
import static io.outboxcdc.router.ChainUnderTest.PAYLOAD;
import static io.outboxcdc.router.ChainUnderTest.apicurio;
import static io.outboxcdc.router.ChainUnderTest.expanding;
import static io.outboxcdc.router.ChainUnderTest.reason;
import static io.outboxcdc.router.ChainUnderTest.send;
import static io.outboxcdc.router.ChainUnderTest.text;
import static io.outboxcdc.router.OutboxRow.aRow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An error after the router causes a dead letter, a delay or a failed task, depending on what is at fault. */
class RejectedEventTest {

    private static final String GOOD = "{\"n\": 1}";
    private static final String CAST = "Cast$Value spec=n:int32";

    private final StubRegistry registry = new StubRegistry();

    @AfterEach
    void stopRegistry() {
        registry.close();
    }

    @Test
    void aRejectedFirstEventIsALetterWithItsRowAndIsNotCountedAsPublished() {
        ChainUnderTest setup = expanding().then(CAST);
        GuardedChain chain = setup.build();

        SourceRecord letter = send(chain, PAYLOAD);

        assertThat(reason(letter)).isEqualTo("TRANSFORM_FAILED");
        assertThat(text(letter.value())).contains("confidential ü", "aggregate_id");
        assertThat(text(RouterUnderTest.header(letter, "outbox.error.message")))
                .contains("transforms.later", "NumberFormatException")
                .doesNotContain("confidential");
        assertThat(text(send(chain, GOOD).value())).isEqualTo("{\"n\":1}");
        assertThat(setup.router.counts.published.sum()).isOne();
    }

    @Test
    void aScalarAmongExpandedObjectsIsTheFaultOfItsRow() {
        assertThat(reason(send(expanding().then("Flatten$Value").build(), "7"))).isEqualTo("TRANSFORM_FAILED");
    }

    @Test
    void aFieldNameThatAvroForbidsCausesALetter() {
        assertThat(reason(send(avro().build(), "{\"order-id\": 1}"))).isEqualTo("CONVERSION_FAILED");
    }

    @Test
    void aParsersIoExceptionIsNotAnOutage() {
        Stage unzip = new Stage(
                "transforms.unzip",
                false,
                record -> {
                    throw new UncheckedIOException(new EOFException());
                },
                () -> {});

        assertThat(reason(send(expanding().then(unzip).build(), GOOD))).isEqualTo("TRANSFORM_FAILED");
    }

    @Test
    void anInvalidTopicAfterATransformCausesALetter() {
        assertThat(reason(send(
                        expanding()
                                .then("RegexRouter regex=.*Order replacement=a/b")
                                .build(),
                        GOOD)))
                .isEqualTo("TRANSFORM_FAILED");
    }

    @Test
    void aFilteredEventStaysDropped() {
        assertThat(expanding().then("Filter").build().apply(aRow().record())).isNull();
    }

    @ParameterizedTest
    @CsvSource({"600000, Order, RECORD_TOO_LARGE", "400000, no topic, TOPIC_ILLEGAL"})
    void neitherEventsNorLettersOutgrowTheProducersLimitInAConverter(int quotes, String type, String reason) {
        GuardedChain chain = new ChainUnderTest().value("json.JsonConverter").build();

        SourceRecord letter = Objects.requireNonNull(chain.apply(aRow().with("aggregate_type", type)
                .with("payload", "\"".repeat(quotes))
                .record()));

        assertThat(reason(letter)).isEqualTo(reason);
        assertThat((byte[]) letter.value()).hasSizeLessThan(1_000_000);
    }

    @ParameterizedTest
    @CsvSource({"409, RuleViolationException", "422, UnprocessableSchemaException", "404, ArtifactNotFoundException"})
    void aRefusedSchemaCausesALetter(int status, String error) {
        registry.refuse(status, error);

        assertThat(reason(send(avro().build(), PAYLOAD))).isEqualTo("SCHEMA_REJECTED");
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "408, ''", "429, ''", "500, RegistryStorageException", "502, ''", "503, ''"})
    void anOutageDelaysTheEvent(int status, String error) {
        registry.refuse(status, error);
        List<Duration> delays = new ArrayList<>();
        ChainUnderTest chain = avro();
        chain.outage = delay -> {
            delays.add(delay);
            if (delays.size() > MAX_REJECTIONS) {
                registry.accept();
            }
            return true;
        };

        assertThat(send(chain.build(), PAYLOAD).topic()).isEqualTo("outbox.event.Order");
        assertThat(delays).hasSize(MAX_REJECTIONS + 1).isSorted();
    }

    @Test
    void afterAStopDuringAnOutageNoLaterEventPasses() {
        GuardedChain chain = avro().build();
        send(chain, GOOD);
        registry.close();

        assertFails(chain, PAYLOAD, "outage");
        assertFails(chain, GOOD, "outage");
        assertThatThrownBy(chain::throwIfFailed).isInstanceOf(ConnectException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "401, ''",
        "403, ''",
        "404, ''",
        "404, NotFoundException",
        "405, ''",
        "409, LimitExceededException",
        "200, ''"
    })
    void wrongCredentialsOrAWrongUrlFailTheTask(int status, String error) {
        GuardedChain chain = avro().build();
        send(chain, GOOD);
        registry.refuse(status, error);

        assertFails(chain, PAYLOAD, "OUTPUT_MISCONFIGURED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "converters.ByteArrayConverter",
                "converters.LongConverter",
                "io.debezium.converters.BinaryDataConverter",
                "io.debezium.converters.CloudEventsConverter"
            })
    void aConverterThatFitsNoRowFailsTheTask(String plugin) {
        assertFails(new ChainUnderTest().value(plugin).build(), PAYLOAD, "OUTPUT_MISCONFIGURED");
    }

    @Test
    void aTransformThatFitsNoRowFailsTheTask() {
        assertFails(new ChainUnderTest().then("Flatten$Value").build(), PAYLOAD, "OUTPUT_MISCONFIGURED");
    }

    @Test
    void onlyAnUnbrokenRunOfRejectionsFailsTheTask() {
        GuardedChain chain = expanding().then(CAST).build();
        reject(chain, MAX_REJECTIONS);
        send(chain, GOOD);
        reject(chain, MAX_REJECTIONS);

        assertFails(chain, PAYLOAD, "TOO_MANY_REJECTIONS");
    }

    @Test
    void redrivenEventsNeitherCountTowardTheLimitNorResetIt() {
        ChainUnderTest setup = expanding().then(CAST);
        setup.history = new RejectionHistory() {
            @Override
            public int countRedriven(List<Object> eventIds) {
                return Collections.frequency(eventIds, "again");
            }
        };
        GuardedChain chain = setup.build();

        for (int round = 0; round < MAX_REJECTIONS; round++) {
            reject(chain, 1);
            reject(chain, aRow().with("id", "again"));
        }

        assertFails(chain, PAYLOAD, "TOO_MANY_REJECTIONS");
    }

    @Test
    void releasedAndReplayedEventsNeverFailTheTask() {
        ChainUnderTest releasing = new ChainUnderTest().then("Flatten$Value");
        releasing.history = new RejectionHistory() {
            @Override
            public boolean isReleasing() {
                return true;
            }
        };

        reject(releasing.build(), aRow());
        reject(expanding().then(CAST).build(), aRow().with("headers", "{\"outbox-replay\": \"r\"}"));
    }

    @Test
    void theLimitCanBeDisabled() {
        ChainUnderTest chain = new ChainUnderTest().then("Flatten$Value");
        chain.limits = new OutputLimits(1_048_576, 0, false, TopicCatalog.UNKNOWN);

        reject(chain.build(), 2 * MAX_REJECTIONS);
    }

    @Test
    void incompatibleEventsNeverStopAWorkingPipeline() {
        GuardedChain chain = avro().build();
        send(chain, GOOD);
        registry.refuse(409, "RuleViolationException");

        reject(chain, 2 * MAX_REJECTIONS);
        assertThat(reason(send(chain, GOOD))).isEmpty();
    }

    @Test
    void theFailPolicyNamesTheRowWithoutQuotingIt() {
        assertFails(
                new ChainUnderTest("on.invalid.event", "fail")
                        .then("Cast$Value spec=int32")
                        .build(),
                PAYLOAD,
                "TRANSFORM_FAILED: row " + OutboxRow.ID);
    }

    @Test
    void aRejectedChangeOfAnotherTableFailsTheTask() {
        GuardedChain chain = new ChainUnderTest("table.include.list", "public.other")
                .value("io.debezium.converters.BinaryDataConverter")
                .build();

        assertFails(chain, PAYLOAD, "pg.public.outbox");
    }

    private ChainUnderTest avro() {
        return expanding().value(apicurio("AvroConverter", registry));
    }

    private static void reject(GuardedChain chain, int events) {
        for (int i = 0; i < events; i++) {
            assertThat(send(chain, PAYLOAD).topic()).isEqualTo("outbox.dead-letter");
        }
    }

    private static void reject(GuardedChain chain, OutboxRow row) {
        for (int i = 0; i < 2 * MAX_REJECTIONS; i++) {
            assertThat(reason(Objects.requireNonNull(
                            chain.apply(row.with("payload", PAYLOAD).record()))))
                    .isEqualTo("TRANSFORM_FAILED");
        }
    }

    private static void assertFails(GuardedChain chain, String payload, String expected) {
        assertThatThrownBy(() -> send(chain, payload))
                .hasMessageContaining(expected)
                .hasMessageNotContaining("confidential")
                .hasNoCause();
    }
}
