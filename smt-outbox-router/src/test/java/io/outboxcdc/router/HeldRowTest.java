package io.outboxcdc.router;

import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.ChangeReader;
import io.outboxcdc.router.internal.smt.decode.SourceCatalog;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.Masking;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Clock;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.router.OutboxRow.aRow;
import static org.assertj.core.api.Assertions.assertThat;

/** Rows that 0.3.0 held, without the column settings of that time, under settings that no longer fit them. */
class HeldRowTest {
    @ParameterizedTest
    @CsvSource({
        "table.fields.additional.placement, tenant:header",
        "table.fields.additional.placement, tenant:envelope",
        "table.field.event.headers, metadata",
        "table.field.event.timestamp, happened_at",
        "table.include.list, public.renamed"
    })
    void isPublishedWithoutAColumnThatWasAddedLater(String option, String value) {
        assertThat(release(option, value))
                .isInstanceOfSatisfying(
                        Verdict.Publish.class, event -> assertThat(event.key()).isEqualTo("42"));
    }

    @ParameterizedTest
    @CsvSource({
        "table.field.event.id, event_id",
        "table.field.event.key, subject",
        "route.by.field, kind",
        "table.field.event.payload, body",
        "table.field.event.timestamp, event_type"
    })
    void isADeadLetterIfARequiredColumnIsMissingOrHasAnotherType(String option, String column) {
        assertThat(release(option, column)).isInstanceOfSatisfying(Verdict.DeadLetter.class, letter -> {
            assertThat(letter.reason()).isEqualTo(DeadLetterReason.COLUMN_UNDECODABLE);
            assertThat(letter.column()).contains(column);
            assertThat(router(SettingsReader.read(Map.of()))
                            .deadLetter(letter, Masking.NONE, Map.of())
                            .value())
                    .contains(OutboxRow.ID, "payload");
        });
    }

    private static Router router(Settings settings) {
        return new Router(settings, Clock.systemUTC(), SourceCatalog.UNKNOWN, TopicCatalog.UNKNOWN);
    }

    private static Verdict release(String option, String value) {
        Settings settings = SettingsReader.read(Map.of(option, value));
        return router(settings)
                .decide(new ChangeReader(settings, SourceCatalog.UNKNOWN).readHeld(aRow().record(), Optional.empty()));
    }
}
