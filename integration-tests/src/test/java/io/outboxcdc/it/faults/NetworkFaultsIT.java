package io.outboxcdc.it.faults;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;

import java.io.IOException;
import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

/** The network between the connector and the database is hurt while events are written. */
class NetworkFaultsIT extends PipelineTrials {

    @SuppressWarnings("NullAway.Init")
    private Wire wire;

    @BeforeParameterizedClassInvocation
    void putTheWireBetween() throws IOException {
        wire = Wire.to(stack.stack().postgres());
        stack.deployBehind(wire);
    }

    @AfterParameterizedClassInvocation
    void removeTheWire() throws IOException {
        if (wire != null) {
            wire.close();
        }
    }

    @Test
    void connectionsToTheDatabaseAreReset() throws Exception {
        Outcome outcome = stack.repeat("connections to PostgreSQL reset", 3, wire::resetConnections);

        assertThat(outcome).matches(Outcome::keepsThePromise);
        assertThat(outcome.taskRestarts()).isZero();
    }

    @Test
    void connectionsToTheDatabaseFallSilent() throws Exception {
        Outcome outcome = stack.repeat("connections to PostgreSQL silent for ever", 1, wire::forgetConnections);

        assertThat(outcome).matches(Outcome::keepsThePromise);
        assertThat(outcome.taskRestarts()).isZero();
    }

    /** Longer than the connector waits for an answer, and shorter than what the server bears. */
    @Test
    void theNetworkToTheDatabaseIsUnavailableForAWhile() throws Exception {
        Outcome outcome = stack.repeat("no network to PostgreSQL for 40 s", 1, () -> wire.hold(Duration.ofSeconds(40)));

        assertThat(outcome).matches(Outcome::keepsThePromise);
        assertThat(outcome.taskRestarts()).isZero();
    }
}
