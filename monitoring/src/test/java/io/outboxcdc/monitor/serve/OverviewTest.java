package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.monitor.TestSamples;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class OverviewTest {

    @Test
    void doctorIsNotSuggestedForARejectedPasswordOrWithSecondsLeft() {
        Forecast imminent = new Forecast(OptionalDouble.of(37), OptionalDouble.empty());
        SampleBuilder rejected = SampleBuilder.healthy()
                .inactive()
                .taskTrace("org.postgresql.util.PSQLException: FATAL: password authentication failed");

        assertThat(command(SampleBuilder.healthy().inactive(), Forecast.NONE)).isEqualTo("outboxctl doctor");
        assertThat(command(SampleBuilder.healthy().inactive(), imminent)).isEmpty();
        assertThat(command(rejected, Forecast.NONE)).isEmpty();
    }

    @Test
    void aPendingReplayComesBeforeResuming() {
        SampleBuilder stopped = SampleBuilder.healthy().inactive().connector("STOPPED", "UNASSIGNED");

        assertThat(command(stopped, Forecast.NONE)).isEqualTo("outboxctl resume");
        assertThat(command(stopped.registered(0).replayPending(), Forecast.NONE))
                .startsWith("outboxctl slot recover");
    }

    @Test
    void aRunningRecoveryGivesTheHeadlineItsProgress() throws IOException {
        HealthSample sample = TestSamples.of(SampleBuilder.healthy().recovered(120, 500), Forecast.NONE);
        View view = View.NONE.after(sample, List.of(), List.of(), HealthReport.NONE, Histories.NONE);

        String detail = StatusJson.detail(
                view, view.healthSample().time(), ChartRange.HOUR, Optional.empty(), false, all -> all);

        assertThat(new ObjectMapper().readTree(detail).at("/slots/0/root_cause").asText())
                .contains("recovery", "120 of 500");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEAD_LETTERS_UNRESOLVED | billing | outboxctl deadletters list --connector billing
            DEAD_LETTERS_UNRESOLVED |         | outboxctl deadletters list --table billing.events
            SLOT_LOST               | b-1-of-2 | outboxctl slot recover --connector b-1-of-2 --dry-run
            PREFLIGHT               | billing | outboxctl doctor --connector billing
            UPKEEP_FAILING          | billing | outboxctl maintain --table billing.events
            """)
    void aSuggestedCommandNamesThePipeline(AlertRule rule, @Nullable String connector, String command) {
        ExpectedSlot expected = new ExpectedSlot(
                "shop",
                "b",
                "b",
                "billing.events",
                Optional.ofNullable(connector).map(name -> new ExpectedSlot.ConnectorRef("main", name)),
                false,
                Optional.empty(),
                Set.of());
        Observation usual = SampleBuilder.healthy().build();
        Observation sample = new Observation(
                usual.now(),
                expected,
                usual.server(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                usual.lag(),
                usual.memory(),
                Cadence.CONTINUOUS,
                Optional.empty(),
                Retention.NONE,
                0,
                Optional.empty());
        SlotStatus slot =
                new SlotStatus(new StateFinding(SlotState.OK, "", ""), usual.now(), sample, SlotStatus.Measures.NONE);
        HealthSample healthSample = new HealthSample(usual.now(), Duration.ZERO, List.of(), List.of(slot), List.of());
        Overview page =
                new Overview(View.NONE.after(healthSample, List.of(), List.of(), HealthReport.NONE, Histories.NONE));

        assertThat(page.command(new Alert(rule, Map.of("database", "shop"), "", "", usual.now(), Optional.empty())))
                .isEqualTo(command);
    }

    private static String command(SampleBuilder state, Forecast forecast) {
        View view = View.NONE.after(
                TestSamples.of(state, forecast), List.of(), List.of(), HealthReport.NONE, Histories.NONE);
        Map<String, String> labels = Map.of("database", "shop", "slot", "outbox");
        return new Overview(view)
                .command(new Alert(AlertRule.READER_MISSING, labels, "", "", SampleBuilder.NOW, Optional.empty()));
    }
}
