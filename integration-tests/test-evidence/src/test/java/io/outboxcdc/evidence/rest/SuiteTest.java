package io.outboxcdc.evidence.rest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class SuiteTest {

    private static final String PROJECT = """
            <project xmlns="http://maven.apache.org/POM/4.0.0">
              <properties><argLine>-Xa -Xb</argLine><it.rest.groups>full &amp; !ci</it.rest.groups></properties>
              <build>
                <directory>%s/target</directory>
                <pluginManagement><plugins><plugin>
                  <artifactId>maven-failsafe-plugin</artifactId>
                  <configuration><systemPropertyVariables><from>parent</from></systemPropertyVariables></configuration>
                </plugin></plugins></pluginManagement>
                <plugins>%s</plugins>
              </build>
            </project>
            """;

    private static final String OWN_SETTINGS = """
            <plugin>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <environmentVariables><NAME>a value</NAME></environmentVariables>
                <systemPropertyVariables><from>the module</from></systemPropertyVariables>
              </configuration>
            </plugin>
            """;

    @Test
    void eachModuleWithTestsGetsTheSameSettingsAsUnderMaven(@TempDir Path home) throws IOException {
        Path library = home.resolve("library");
        Path tests = home.resolve("integration-tests");
        Files.createDirectories(library.resolve("target/test-classes"));
        Files.createDirectories(tests.resolve("target/test-classes"));
        Files.writeString(
                Files.createDirectory(home.resolve("target")).resolve("effective-pom.xml"),
                "<projects>" + PROJECT.formatted(home, "") + PROJECT.formatted(library, "")
                        + PROJECT.formatted(tests, OWN_SETTINGS) + "</projects>");

        Map<String, String> variables = Map.of("NAME", "a value");
        assertThat(Suite.in(home))
                .containsExactly(
                        new Suite(library, "", "full & !ci", List.of("-Xa", "-Xb", "-Dfrom=parent"), Map.of()),
                        new Suite(tests, "", "full & !ci", List.of("-Xa", "-Xb", "-Dfrom=the module"), variables),
                        new Suite(
                                tests,
                                "@postgres-14",
                                "each-postgres & !benchmark",
                                List.of("-Xa", "-Xb", "-Dfrom=the module", "-Dpostgres.versions=14"),
                                variables));
    }
}
