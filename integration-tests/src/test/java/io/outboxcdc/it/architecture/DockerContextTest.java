package io.outboxcdc.it.architecture;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** Compose runs Maven inside Docker, where it fails if a module's POM is missing. CI builds its images without that step. */
class DockerContextTest {

    @Test
    void everyPomIsIncludedByItsExactPath() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../.dockerignore"));

        for (MavenModule module : MavenModule.all()) {
            assertThat(lines)
                    .as(".dockerignore")
                    .containsAnyOf("!" + module.topFolder(), "!" + module.folder(), "!" + module.folder() + "/pom.xml");
        }
    }
}
