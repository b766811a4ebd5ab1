package io.outboxcdc.evidence.rest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

/** Only a class that really ran and passed is recorded as passed. */
class TestJvmTest {

    private static final String LAUNCHED = "rest.launched";

    private static Suite suite;
    private static TestJvm jvm;

    @BeforeAll
    static void start(@TempDir Path module) throws IOException {
        Files.createDirectories(module.resolve("target"));
        Files.writeString(module.resolve(Suite.CLASS_PATH), "");
        suite = new Suite(module, "", "full & !ci", List.of("-D" + LAUNCHED + "=true"), Map.of());
        jvm = new TestJvm(suite, List.of("-XX:TieredStopAtLevel=1"));
    }

    @AfterAll
    static void stop() {
        jvm.close();
    }

    @ParameterizedTest
    @CsvSource({"Passing, passed", "Failing, failed", "Lacking, lacks nats-server", "Skipped, failed"})
    void aClassGetsTheStateOfItsSelectedTests(String sample, String state) throws IOException {
        assertThat(jvm.run(sample(sample))).isEqualTo(state);
    }

    @ParameterizedTest
    @CsvSource({"Passing, passed", "Skipped, skipped"})
    void aVariantPassesOnlyIfATestRan(String sample, String state) throws IOException {
        Suite variant = new Suite(suite.module(), "@other", suite.tags(), suite.jvmOptions(), Map.of());

        try (TestJvm own = new TestJvm(variant, List.of("-XX:TieredStopAtLevel=1"))) {
            assertThat(own.run(sample(sample))).isEqualTo(state);
        }
    }

    @Test
    void aClassThatEndsItsJvmHasFailed() throws IOException {
        try (TestJvm own = new TestJvm(suite, List.of("-XX:TieredStopAtLevel=1"))) {
            assertThat(own.run(sample("Halting"))).isEqualTo(Result.FAILED);
        }
    }

    private static TestClass sample(String name) {
        return new TestClass(suite, TestJvmTest.class.getName() + "$" + name, true, Set.of());
    }

    @Tag("full")
    @EnabledIfSystemProperty(named = LAUNCHED, matches = "true")
    static class Passing {
        @Test
        void runs() {
            assertThat(Boolean.getBoolean(LAUNCHED)).isTrue();
        }

        @Test
        void doesNotApply() {
            abort("needs failover slots");
        }

        @Test
        @Tag("ci")
        void belongsToCi() {
            fail("must not be selected");
        }
    }

    @Tag("full")
    @EnabledIfSystemProperty(named = LAUNCHED, matches = "true")
    static class Failing extends Passing {
        @Test
        void fails() {
            assertThat(Boolean.getBoolean(LAUNCHED)).as("fails on purpose").isFalse();
        }
    }

    @Tag("full")
    @EnabledIfSystemProperty(named = LAUNCHED, matches = "true")
    static class Lacking extends Passing {
        @Test
        void needsAProgram() {
            abort("Missing: nats-server. Not found on the PATH");
        }
    }

    @Tag("full")
    @EnabledIfSystemProperty(named = LAUNCHED, matches = "true")
    static class Skipped {
        @Test
        void doesNotApply() {
            abort("needs failover slots");
        }
    }

    @Tag("full")
    @EnabledIfSystemProperty(named = LAUNCHED, matches = "true")
    static class Halting {
        @Test
        void halts() {
            Runtime.getRuntime().halt(0);
        }
    }
}
