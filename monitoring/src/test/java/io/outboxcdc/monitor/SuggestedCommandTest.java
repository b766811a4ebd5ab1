package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** The commands in an alert's steps fit the situation, and select the alert's pipeline. */
class SuggestedCommandTest {

    @Test
    void doctorIsNotSuggestedForARejectedPasswordOrWithSecondsLeft() {
        Forecast imminent = new Forecast(OptionalDouble.of(37), OptionalDouble.empty());
        SampleBuilder rejected = healthy()
                .inactive()
                .taskTrace("org.postgresql.util.PSQLException: FATAL: password authentication failed");

        assertThat(steps(healthy().inactive(), Forecast.NONE)).contains("outboxctl doctor");
        assertThat(steps(healthy().inactive(), imminent)).doesNotContain("doctor");
        assertThat(steps(rejected, Forecast.NONE)).doesNotContain("doctor");
    }

    @Test
    void aPendingReplayComesBeforeResuming() {
        SampleBuilder stopped = healthy().inactive().connector("STOPPED", "UNASSIGNED");

        assertThat(steps(stopped, Forecast.NONE)).contains("outboxctl resume");
        assertThat(steps(stopped.registered(0).replayPending(), Forecast.NONE))
                .contains("outboxctl slot recover")
                .doesNotContain("outboxctl resume");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEAD_LETTERS_UNRESOLVED | billing  | outboxctl deadletters list --connector billing
            DEAD_LETTERS_UNRESOLVED |          | outboxctl deadletters list --table billing.events
            AGGREGATES_HELD         | billing  | outboxctl holds list --connector billing
            SLOT_MISSING            | b-1-of-2 | outboxctl slot recover --connector b-1-of-2
            PREFLIGHT               | billing  | outboxctl doctor --connector billing
            UPKEEP_FAILING          | billing  | outboxctl maintain --table billing.events
            INBOX_PARKED            | billing  | outboxctl inbox list --table mail.inbox
            """)
    void aSuggestedCommandNamesThePipeline(AlertRule rule, @Nullable String connector, String command) {
        Optional<ExpectedSlot.ConnectorRef> reader =
                Optional.ofNullable(connector).map(name -> new ExpectedSlot.ConnectorRef("main", name));
        ExpectedSlot expected =
                new ExpectedSlot("shop", "b", "b", "billing.events", reader, false, Optional.empty(), Set.of());
        Observation usual = healthy().build();
        Observation sample = new Observation(
                usual.now(),
                expected,
                usual.server(),
                new ConnectorView.NotWatched(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                usual.lag(),
                usual.memory(),
                usual.cadence(),
                Optional.empty(),
                Retention.NONE,
                0,
                Optional.empty());

        assertThat(steps(TestSamples.of(sample, Forecast.NONE, OptionalDouble.empty()), rule, "b"))
                .contains(command);
    }

    private static String steps(SampleBuilder state, Forecast forecast) {
        return steps(TestSamples.of(state, forecast), AlertRule.READER_MISSING, "outbox");
    }

    private static String steps(HealthSample sample, AlertRule rule, String slot) {
        return new AlertDetails(Set.of(), Duration.ZERO, Map.of(), Map.of())
                .of(sample, List.of(), Map.of(), Map.of("shop", List.of(TableName.parse("mail.inbox"))))
                .of(rule, Map.of("database", "shop", "slot", slot), false)
                .only(Diagnosis.Kind.STEP)
                .text();
    }
}
