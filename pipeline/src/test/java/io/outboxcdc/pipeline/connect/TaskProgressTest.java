package io.outboxcdc.pipeline.connect;

import io.outboxcdc.pipeline.connect.TaskWait.TaskProgress;
import org.junit.jupiter.api.Test;

import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class TaskProgressTest {

    private int confirmed = 10;
    private Optional<Integer> stored = Optional.of(20);

    @Test
    void confirmingThePreviousTasksOffsetIsNoProgress() {
        TaskProgress progress = observe();

        confirmed = 20;
        assertThat(progress.hasAdvanced()).isFalse();

        stored = Optional.of(30);
        assertThat(progress.hasAdvanced()).as("before the slot follows").isFalse();

        confirmed = 30;
        assertThat(progress.hasAdvanced()).isTrue();
    }

    @Test
    void theFirstAdvanceCountsIfItsOffsetIsNew() {
        TaskProgress progress = observe();

        stored = Optional.of(30);
        confirmed = 30;

        assertThat(progress.hasAdvanced()).isTrue();
    }

    @Test
    void withoutAReadableOffsetOnlyTheSecondAdvanceCounts() {
        TaskProgress progress = observe();
        stored = Optional.empty();

        confirmed = 20;
        assertThat(progress.hasAdvanced()).isFalse();

        confirmed = 30;
        assertThat(progress.hasAdvanced()).isTrue();
    }

    private TaskProgress observe() {
        return new TaskProgress(() -> Optional.of(confirmed), () -> stored);
    }
}
