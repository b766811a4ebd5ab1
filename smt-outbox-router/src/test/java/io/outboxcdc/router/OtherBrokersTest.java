package io.outboxcdc.router;

import io.outboxcdc.router.internal.smt.json.JsonText;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.outboxcdc.router.OutboxRow.aRow;
import static io.outboxcdc.router.RouterUnderTest.header;
import static io.outboxcdc.router.RouterUnderTest.headerNames;
import static org.assertj.core.api.Assertions.assertThat;

/** The rules of RabbitMQ and NATS. */
class OtherBrokersTest {

    private final RouterUnderTest nats = RouterUnderTest.asShipped("broker", "nats");
    private final RouterUnderTest rabbitmq = RouterUnderTest.asShipped("broker", "RabbitMQ");

    @ParameterizedTest
    @CsvSource({
        "a=b%20c d,a=b%20c d",
        "Zoë,=?UTF-8?B?Wm/Dqw==?=",
        "' a',=?UTF-8?B?IGE=?=",
        "'a\nb',=?UTF-8?B?YQpi?=",
        "=?a,=?UTF-8?B?PT9h?=",
        "Nats-x,=?UTF-8?B?TmF0cy14?="
    })
    void aValueIsEncodedOnlyIfTheBrokerNeedsIt(String text, String inNats) {
        assertThat(header(nats.route(row("user", text)), "user")).isEqualTo(inNats);
        assertThat(header(rabbitmq.route(row("user", text)), "user")).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"nats,Nats-Rollup", "nats,nats-msg-id", "nats,X-Nats-Msg-Id", "rabbitmq,CC", "rabbitmq,BCC"})
    void aRowCannotSetAControlHeader(String broker, String name) {
        assertThat(headerNames(RouterUnderTest.asShipped("broker", broker).route(row(name, "all"))))
                .contains("eventType")
                .doesNotContain(name);
        assertThat(headerNames(RouterUnderTest.asShipped().route(row(name, "all"))))
                .contains(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a:b", "größe"})
    void anInvalidNameMakesADeadLetter(String name) {
        nats.refuse(row(name, "x"), DeadLetterReason.HEADERS_UNSUPPORTED);
        assertThat(header(rabbitmq.route(row(name, "x")), name)).isEqualTo("x");
    }

    @Test
    void limitsCountEncodedBytes() {
        assertThat(headerNames(rabbitmq.route(row("n".repeat(255), "x")))).contains("n".repeat(255));
        rabbitmq.refuse(row("ë".repeat(128), "x"), DeadLetterReason.HEADERS_UNSUPPORTED);
        nats.refuse(row("n", "ë".repeat(20_000)), DeadLetterReason.HEADERS_UNSUPPORTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {".a", "a.", "a..b"})
    void aSubjectHasNoEmptyToken(String type) {
        nats.refuse(aRow().with("aggregate_type", type), DeadLetterReason.TOPIC_ILLEGAL);
    }

    @Test
    void aDeadLetterFitsWhateverItsId() {
        SourceRecord letter = nats.refuse(aRow().with("id", "ë".repeat(50_000)), DeadLetterReason.HEADERS_UNSUPPORTED);

        assertThat(letter.headers())
                .allSatisfy(
                        header -> assertThat((String) header.value()).isASCII().hasSizeLessThan(4_000));
        assertThat(RouterUnderTest.json(letter).path("id").asText()).hasSize(50_000);
    }

    @Test
    void aTombstoneHasAnEmptyBody() {
        RouterUnderTest router =
                RouterUnderTest.asShipped("broker", "nats", "route.tombstone.on.empty.payload", "true");

        assertThat(router.route(aRow().with("payload", null)).value()).isEqualTo("");
    }

    private static OutboxRow row(String name, String value) {
        return aRow().with("headers", "{" + JsonText.of(name) + ":" + JsonText.of(value) + "}");
    }
}
