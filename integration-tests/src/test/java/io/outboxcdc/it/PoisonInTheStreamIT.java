package io.outboxcdc.it;

import org.junit.jupiter.api.Tag;

@Tag("ci")
class PoisonInTheStreamIT extends PoisonInTheStreamContract {

    @Override
    PipelineEnvironment environment() {
        return new LocalEnvironment();
    }
}
