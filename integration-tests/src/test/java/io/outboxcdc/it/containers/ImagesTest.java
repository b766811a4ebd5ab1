package io.outboxcdc.it.containers;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
}
