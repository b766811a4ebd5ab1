package io.outboxcdc.cli.console;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

/** Ctrl-C ends a command without waiting for a starting component, or reporting that start as failed. */
class InterruptionTest {

    private final Interruption interruption = new Interruption();

    @Test
    void aRequestBreaksOffWhatLastsAndTheCommandEndsInOrder() {
        interruption.endsInOrder();

        interruption.breakingOff(() -> {
            interruption.request();
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
            throw new CommandFailure("The start of Kafka was interrupted.");
        });

        assertThat(Thread.currentThread().isInterrupted()).isFalse();
        interruption.breakingOff(() -> fail("Nothing is begun any more."));
    }

    @Test
    void aFailureWithoutAnInterruptionIsReportedAsAFailure() {
        assertThatThrownBy(() -> interruption.breakingOff(() -> {
                    throw new CommandFailure("Kafka did not come up.");
                }))
                .isInstanceOf(CommandFailure.class);
    }
}
