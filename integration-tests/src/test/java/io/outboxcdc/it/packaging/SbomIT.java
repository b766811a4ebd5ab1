package io.outboxcdc.it.packaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.Prerequisite;
import io.outboxcdc.it.fixture.TestHome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import static org.assertj.core.api.Assertions.assertThat;

/** Each SBOM lists exactly the libraries of its archive or program, which vulnerability scans rely on. */
class SbomIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String OURS = "io.outboxcdc";

    /** A library, as the bill names it. */
    private record Component(String group, String name, String version) {

        String jar() {
            return name + "-" + version + ".jar";
        }

        Path inRepository() {
            return Path.of(System.getProperty("maven.repository"), group.split("\\."))
                    .resolve(name)
                    .resolve(version)
                    .resolve(jar());
        }
    }

    @Test
    void theRoutersSbomListsTheJarsOfItsArchives() throws IOException {
        Path folder = TestHome.path().resolve("smt-outbox-router/target");
        Set<String> listed = jars(bill(folder, "smt-outbox-router-plugin"));

        String version = TestHome.projectVersion();
        for (String archive : List.of(
                "smt-outbox-router-" + version + "-plugin.zip", "outboxcdc-smt-outbox-router-" + version + ".zip")) {
            assertThat(entries(folder.resolve(archive))
                            .filter(name -> name.endsWith(".jar"))
                            .map(name -> name.replaceAll(".*/", "")))
                    .as(archive)
                    .containsExactlyInAnyOrderElementsOf(listed);
        }
    }

    @Test
    void theSbomOfOutboxctlListsItsJars() throws IOException {
        Path folder = TestHome.path().resolve("cli/target");
        Set<String> listed = new TreeSet<>(jars(bill(folder, "outboxctl")));
        // The module of the development commands writes the bill, so it lists outboxctl.jar in place of itself.
        assertThat(listed.remove("outboxctl-" + TestHome.projectVersion() + ".jar"))
                .isTrue();
        listed.add("outbox-demo-" + TestHome.projectVersion() + ".jar");
        try (Stream<Path> jars = Files.list(folder.resolve("lib"))) {
            assertThat(jars.map(jar -> jar.getFileName().toString())).containsExactlyInAnyOrderElementsOf(listed);
        }
    }

    @ParameterizedTest
    @CsvSource({"monitoring, slot-monitor", "polling-relay, polling-relay"})
    void theClassesOfAProgramAreThoseOfTheListedLibraries(String module, String program) throws IOException {
        Path folder = TestHome.path().resolve(module).resolve("target");
        Set<String> ofLibraries = new TreeSet<>();
        for (Component component : bill(folder, program)) {
            if (!component.group().equals(OURS)) {
                classes(component.inRepository()).forEach(ofLibraries::add);
            }
        }

        assertThat(classes(folder.resolve(program + ".jar"))).containsExactlyElementsOf(ofLibraries);
    }

    /** The distribution ships them for {@code demo} and {@code up}. */
    @ParameterizedTest
    @CsvSource({"local-broker, kafka", "local-stack, runtime/connect"})
    void theJarsOfTheLocalBrokerAndWorkerAreListed(String module, String libraries) throws IOException {
        Path folder = TestHome.path().resolve("demo").resolve(module).resolve("target");
        Set<String> listed = new TreeSet<>(jars(bill(folder, module)));
        listed.add(module + "-" + TestHome.projectVersion() + ".jar");
        try (Stream<Path> jars = Files.list(folder.resolve(libraries))) {
            assertThat(jars.map(jar -> jar.getFileName().toString()))
                    .isNotEmpty()
                    .isSubsetOf(listed);
        }
    }

    private static List<Component> bill(Path folder, String name) throws IOException {
        Path file = folder.resolve(name + "-" + TestHome.projectVersion() + ".cdx.json");
        Prerequisite.require(Files.exists(file), file + " is missing. Build with -Pquality and without -Dquick.");
        JsonNode bill = JSON.readTree(file.toFile());
        List<Component> components = new ArrayList<>();
        for (JsonNode component : bill.path("components")) {
            components.add(new Component(
                    component.path("group").asText(),
                    component.path("name").asText(),
                    component.path("version").asText()));
        }
        return components;
    }

    private static Set<String> jars(List<Component> components) {
        return components.stream().map(Component::jar).collect(Collectors.toSet());
    }

    /** Without our own, those for newer versions of Java, and the descriptions of modules. */
    private static List<String> classes(Path jar) throws IOException {
        return entries(jar)
                .filter(name -> name.endsWith(".class") && !name.startsWith("META-INF/"))
                .filter(name -> !name.endsWith("module-info.class") && !name.startsWith("io/outboxcdc/"))
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<String> entries(Path archive) throws IOException {
        try (ZipFile file = new ZipFile(archive.toFile())) {
            return file.stream().map(ZipEntry::getName).toList().stream();
        }
    }
}
