package io.outboxcdc.evidence.rest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The tests of one module that run with the same settings.
 *
 * @param variant empty, or a suffix that tells a second run of the same classes from the first
 * @param tags a JUnit tag expression
 */
record Suite(Path module, String variant, String tags, List<String> properties) {

    /** {@code .ci/rest} has Maven write this file in each module. */
    static final String CLASS_PATH = "target/test-classpath.txt";

    /** The complement of the profile {@code ci}, and the classes of which CI runs only some variants. */
    static final String OMITTED_BY_CI = "!benchmark & (more-variants | ((docker | faults | full) & !ci & !smoke))";

    static List<Suite> in(Path home) throws IOException {
        Path boot3 = home.resolve("dev/spring-boot3-tests");
        List<Suite> suites = new ArrayList<>();
        try (Stream<Path> modules = Files.find(home, 2, (folder, attributes) -> hasTests(folder))) {
            modules.filter(module -> !module.equals(boot3))
                    .sorted()
                    .forEach(module -> suites.add(new Suite(module, "", OMITTED_BY_CI, List.of())));
        }
        suites.add(new Suite(
                home.resolve("integration-tests"),
                "@postgres-14",
                "each-postgres & !benchmark",
                List.of("-Dpostgres.versions=14")));
        suites.add(new Suite(boot3, "@boot-3", "!benchmark & !faults", List.of()));
        return suites;
    }

    /** The variables that the module's POM gives Failsafe. Other modules test the local broker's own defaults. */
    Map<String, String> environment() {
        if (!module.endsWith("integration-tests")) {
            return Map.of();
        }
        return Map.of(
                "LOCAL_BROKER_TRANSACTION_VERSION", "2",
                "TESTCONTAINERS_IMAGE_SUBSTITUTOR", "io.outboxcdc.it.fixture.HelperImage",
                "TESTCONTAINERS_RYUK_DISABLED", "true");
    }

    private static boolean hasTests(Path module) {
        return Files.exists(module.resolve(CLASS_PATH)) && Files.exists(module.resolve("target/test-classes"));
    }
}
