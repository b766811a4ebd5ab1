package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.LocalEnvironment;
import io.outboxcdc.it.fixture.PipelineEnvironment;
import org.junit.jupiter.api.Tag;

@Tag("ci")
class PoisonInTheStreamIT extends PoisonInTheStreamContract {

    @Override
    PipelineEnvironment environment() {
        return new LocalEnvironment();
    }
}
