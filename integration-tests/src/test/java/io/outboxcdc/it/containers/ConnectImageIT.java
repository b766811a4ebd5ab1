package io.outboxcdc.it.containers;

import io.outboxcdc.it.fixture.ContainerEnvironment;
import io.outboxcdc.it.fixture.Images;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** What users of the Connect image rely on besides the events. */
@Tag("docker")
class ConnectImageIT {

    private static final long ENDED_BY_SIGTERM = 128 + 15;

    @Test
    void aWorkerWhoseContainerIsStoppedEndsInOrder() throws Exception {
        try (ContainerEnvironment pipeline = ContainerEnvironment.start()) {
            pipeline.deploy("outbox-connector.json");

            assertThat(pipeline.stopWorker()).isEqualTo(ENDED_BY_SIGTERM);
            assertThat(new OutboxTable(pipeline.postgres()).slotIsFree()).isTrue();
        }
    }

    @Test
    void theSameFilesGiveTheSameLayers() throws Exception {
        assertThat(layersOfANewBuild()).isEqualTo(layersOfANewBuild()).isNotBlank();
    }

    private static String layersOfANewBuild() throws IOException, InterruptedException {
        return Shell.run("""
                image=$(docker build -q --no-cache -f smt-outbox-router/Dockerfile --build-arg KAFKA_IMAGE . 2>/dev/null)
                docker inspect -f '{{json .RootFS.Layers}}' "$image"
                docker image rm "$image" >/dev/null
                """, Map.of("KAFKA_IMAGE", Images.of("CONNECT_BASE_IMAGE")));
    }
}
