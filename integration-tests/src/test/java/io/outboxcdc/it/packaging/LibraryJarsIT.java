package io.outboxcdc.it.packaging;

import io.outboxcdc.it.fixture.TestHome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import java.util.jar.JarFile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A library's jar says under which licence it comes, and keeps its module name whatever its file is called. */
class LibraryJarsIT {

    private static final String MODULE_NAME = "Automatic-Module-Name";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "outbox-client",
                "outbox-spring-boot-starter",
                "outbox-spring-boot-test",
                "smt-outbox-router",
                "outbox-sql"
            })
    void aLibraryNamesItsModuleAfterItsArtifact(String library) throws IOException {
        try (JarFile jar = new JarFile(jar(library, library).toFile())) {
            assertThat(jar.getManifest().getMainAttributes().getValue(MODULE_NAME))
                    .isEqualTo(library.replace('-', '.'));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "outbox-client, outbox-client",
        "outbox-spring-boot-starter, outbox-spring-boot-starter",
        "outbox-spring-boot-test, outbox-spring-boot-test",
        "smt-outbox-router, smt-outbox-router",
        "outbox-sql, outbox-sql",
        "pipeline, outbox-pipeline",
        "service, outbox-service",
        "demo/local-stack, local-stack"
    })
    void aJarHasTheLicence(String module, String artifact) throws IOException {
        try (JarFile jar = new JarFile(jar(module, artifact).toFile())) {
            assertThat(jar.getEntry("META-INF/NOTICE")).isNotNull();
            assertThat(jar.getInputStream(jar.getEntry("META-INF/LICENSE")))
                    .asString(UTF_8)
                    .contains("Apache License");
        }
    }

    @Test
    void aJarWithoutAModuleNameStillLoadsAsAModule() {
        assertThat(ModuleFinder.of(jar("health", "outbox-health")).find("outbox.health"))
                .isPresent();
    }

    private static Path jar(String module, String artifact) {
        return TestHome.path().resolve(module + "/target/" + artifact + "-" + TestHome.projectVersion() + ".jar");
    }
}
