package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.ContainerEnvironment;
import io.outboxcdc.it.fixture.PipelineEnvironment;
import org.junit.jupiter.api.Tag;

@Tag("docker")
class PoisonInContainersIT extends PoisonInTheStreamContract {

    @Override
    PipelineEnvironment environment() throws Exception {
        return ContainerEnvironment.start();
    }
}
