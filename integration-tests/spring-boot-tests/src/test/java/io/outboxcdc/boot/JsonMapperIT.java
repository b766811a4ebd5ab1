package io.outboxcdc.boot;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.outboxcdc.spring.AggregateEvent;
import io.outboxcdc.spring.OutboxAutoConfiguration;
import io.outboxcdc.spring.PayloadMapper;
import io.outboxcdc.spring.test.AutoConfigureOutbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import java.math.BigDecimal;
import java.time.Instant;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Which mapper the starter takes. The context is that of a test slice, and opens no connection. */
@ExtendWith(OutputCaptureExtension.class)
class JsonMapperIT {

    static final String PREFER_JACKSON2 = "spring.http.converters.preferred-json-mapper=jackson2";

    private static final String AMBIGUOUS = "JSON_MAPPER_AMBIGUOUS";

    /** Jackson 3 ignores this annotation. */
    @JsonNaming(PropertyNamingStrategies.KebabCaseStrategy.class)
    @AggregateEvent(aggregateType = "order", aggregateId = "orderId")
    record Shipped(Integer orderId) {}

    record Priced(String itemName, BigDecimal total, Instant at) {}

    @AutoConfigureOutbox
    static class Slice {}

    private final ApplicationContextRunner slice = new ApplicationContextRunner()
            .withUserConfiguration(Slice.class)
            .withBean(DataSource.class, DriverManagerDataSource::new)
            .withPropertyValues("spring.jackson.property-naming-strategy=SNAKE_CASE");

    @ParameterizedTest
    @CsvSource({
        PREFER_JACKSON2 + ", order-id",
        "spring.http.codecs.preferred-json-mapper=JACKSON2, order-id",
        "spring.rsocket.preferredMapper=jackson2, order-id",
        "spring.http.converters.preferred-json-mapper=jackson, order_id",
        "outbox.json-mapper=jackson2, order-id",
        PREFER_JACKSON2 + " outbox.json-mapper=jackson3, order_id"
    })
    void withBothJacksonsThePreferredOneWritesAndReads(String properties, String member) {
        assumeTrue(Application.IS_BOOT_4, "Boot 3.5 configures only Jackson 2.");

        slice.withPropertyValues(OptionalLibraries.WITH_JACKSON2)
                .withPropertyValues(properties.split(" "))
                .run(context -> {
                    String json = "{\"" + member + "\":7}";
                    assertThat(mapper(context).write(new Shipped(7))).isEqualTo(json);
                    assertThat(mapper(context).read(json, Shipped.class)).isEqualTo(new Shipped(7));
                });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no.preference=true",
                PREFER_JACKSON2 + " spring.http.codecs.preferred-json-mapper=jackson",
                "spring.http.converters.preferred-json-mapper=gson"
            })
    void withBothJacksonsAndNoClearPreferenceTheApplicationDoesNotStart(String properties) {
        assumeTrue(Application.IS_BOOT_4, "Boot 3.5 configures only Jackson 2.");

        slice.withPropertyValues(OptionalLibraries.WITH_JACKSON2)
                .withPropertyValues(properties.split(" "))
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll(AMBIGUOUS, "outbox.json-mapper"));
    }

    @Test
    void aSingleMapperIsUsedWithItsSettingsAndWithoutAWarning(CapturedOutput output) {
        slice.run(context -> assertThat(mapper(context).write(new Priced("é", new BigDecimal("12.30"), Instant.EPOCH)))
                .isEqualTo("{\"item_name\":\"é\",\"total\":12.30,\"at\":\"1970-01-01T00:00:00Z\"}"));

        assertThat(output).doesNotContain(AMBIGUOUS);
    }

    @Test
    void withoutAMapperBeanBothJacksonsOnTheClassPathAreAmbiguousUntilOneIsPreferred() {
        assumeTrue(Application.IS_BOOT_4, "Boot 3.5 has only Jackson 2.");
        var bare =
                new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(OutboxAutoConfiguration.class));

        bare.withPropertyValues(PREFER_JACKSON2)
                .run(context ->
                        assertThat(mapper(context).write(new Shipped(7))).isEqualTo("{\"order-id\":7}"));
        bare.run(context -> assertThat(context).getFailure().hasMessageContaining(AMBIGUOUS));
    }

    @Test
    void severalMappersOfOneVersionAreReportedAtStartup(CapturedOutput output) {
        slice.withPropertyValues("outbox.json-mapper=jackson2")
                .withBean("first", ObjectMapper.class, ObjectMapper::new)
                .withBean("second", ObjectMapper.class, ObjectMapper::new)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains(AMBIGUOUS, "first", "second");
    }

    @ParameterizedTest
    @CsvSource({"jakson", "gson"})
    void anUnknownVersionStopsTheApplication(String value) {
        slice.withPropertyValues("outbox.json-mapper=" + value)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("outbox.json-mapper"));
    }

    private static PayloadMapper mapper(ApplicationContext context) {
        return context.getBean(PayloadMapper.class);
    }
}
