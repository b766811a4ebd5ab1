package io.outboxcdc.evidence.rest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The tests of one module that run with the same settings.
 *
 * @param variant empty, or a suffix that tells a second run of the same classes from the first
 * @param tags a JUnit tag expression
 */
record Suite(Path module, String variant, String tags, List<String> jvmOptions, Map<String, String> environment) {

    /** {@code .ci/rest} has Maven write this file in each module. */
    static final String CLASS_PATH = "target/test-classpath.txt";

    static List<Suite> in(Path home) throws IOException {
        List<Suite> suites = new ArrayList<>();
        for (EffectivePom pom : EffectivePom.read(home.resolve("target/effective-pom.xml"))) {
            Path module = pom.module();
            if (!Files.exists(module.resolve("target/test-classes"))) {
                continue;
            }
            String variant = module.endsWith("spring-boot3-tests") ? "@boot-3" : "";
            suites.add(new Suite(module, variant, pom.property("it.rest.groups"), pom.jvmOptions(), pom.environment()));
            if (module.endsWith("integration-tests")) {
                List<String> options = new ArrayList<>(pom.jvmOptions());
                options.add("-Dpostgres.versions=14");
                suites.add(new Suite(module, "@postgres-14", "each-postgres & !benchmark", options, pom.environment()));
            }
        }
        return suites;
    }
}
