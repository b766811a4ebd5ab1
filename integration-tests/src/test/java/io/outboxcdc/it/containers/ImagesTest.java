package io.outboxcdc.it.containers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** Containers are made of what the other tests run with. */
class ImagesTest {

    @ParameterizedTest
    @CsvSource({"KAFKA_IMAGE, kafka-broker.version", "CONNECT_BASE_IMAGE, kafka.version"})
    void theImageHasTheVersionOfTheParentPom(String image, String property) throws IOException {
        String version = Pattern.compile("<" + Pattern.quote(property) + ">(.+)</")
                .matcher(Files.readString(Path.of("../pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);

        assertThat(Path.of("../.env")).content().contains("\n" + image + "=apache/kafka:" + version + "\n");
    }

    /** Docker would otherwise compile the project once for each image. */
    @Test
    void bothDockerfilesHaveTheSameMavenStage() throws IOException {
        assertThat(mavenStage("smt-outbox-router").replace("KAFKA_IMAGE", "JAVA_IMAGE"))
                .isEqualTo(mavenStage("monitoring"));
    }

    @Test
    void theBuildContextHasThePomOfEveryModule() throws IOException {
        List<String> rules = Files.readAllLines(Path.of("../.dockerignore"));

        assertThat(Pattern.compile("<module>([^/<]+)")
                        .matcher(Files.readString(Path.of("../pom.xml")))
                        .results()
                        .map(found -> found.group(1)))
                .isNotEmpty()
                .allSatisfy(folder -> assertThat(rules).containsAnyOf("!" + folder, "!" + folder + "/pom.xml"));
    }

    private static String mavenStage(String module) throws IOException {
        String text = Files.readString(Path.of("..", module, "Dockerfile"));
        return text.substring(text.indexOf("ARG MAVEN_IMAGE"), text.indexOf(" AS artifacts"));
    }
}
