package io.outboxcdc.it.compat;

import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.jar.asm.ClassReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

import static org.assertj.core.api.Assertions.assertThat;

/** The jar is compiled against one Debezium and one Kafka, so only this finds a member that another supported version lacks. */
@Tag("full")
@RequiresProgram("mvn")
class UpstreamLinksIT {

    /** What a version may lack because it never runs that code, with the first version that does. */
    private static final Map<String, String> NEEDED_FROM = Map.of(
            // The binlog guard refuses to start before that.
            "internal/binlog/.*", "3.3",
            // Only a version that has its interface looks for this provider.
            "internal/connector/task/SnapshotOrder", "3.3",
            // Only a version that declares one of these methods calls it.
            "OutboxConnectorTask (overrides no preStart|needs .*Task.(preStart|createReplicationConnection)\\(.*)",
                    "3.4",
            "OutboxRouter overrides no getConfigFields", "3.5",
            "internal/binlog/FailStopQueue (overrides no |needs .*QueueProvider.)(name|close).*", "3.6",
            // The task creates it only if the version accepts a queue provider.
            "internal/connector/tuning/(StreamTuning needs .*/)?BatchQueue.*", "3.6",
            // Only a version that has these types produces a column of them.
            "internal/smt/decode/TimeFormat needs io/debezium/time/Structured.*", "3.7");

    /** The same for Kafka Connect. */
    private static final Map<String, String> NEEDED_FROM_CONNECT = Map.of(
            // Only a version that declares one of these methods calls it.
            "OutboxConverter overrides no close", "4.1",
            "OutboxConverter overrides no version", "4.3",
            // The JVM ignores a missing annotation.
            ".* needs org/apache/kafka/common/annotation/InterfaceAudience.*", "4.4");

    private static final String DEBEZIUM = System.getProperty("debezium.version");
    private static final String CONNECT =
            TestHome.path().resolve("demo/local-stack/target/runtime/connect").toString();

    @ParameterizedTest
    @MethodSource("io.outboxcdc.it.fixture.Releases#connectMinors")
    void everyLinkedMemberOfTheWorkerExists(String version) throws Exception {
        assertThat(problems(ReleasedBuild.routerJar(TestHome.path()), Releases.connect(version), DEBEZIUM))
                .filteredOn(problem -> isNeeded(problem, version, NEEDED_FROM_CONNECT))
                .isEmpty();
    }

    @Test
    void aClassThatOnlyALaterKafkaHasIsFound() throws Exception {
        assertThat(problems(ReleasedBuild.routerJar(TestHome.path()), Releases.connect("4.3.2"), DEBEZIUM))
                .anyMatch(problem -> problem.contains(" needs org/apache/kafka/common/annotation/InterfaceAudience"));
    }

    @ParameterizedTest
    @MethodSource("io.outboxcdc.it.fixture.Releases#debeziumMinors")
    void everyLinkedOrOverriddenMemberExists(String version) throws Exception {
        assertThat(problems(ReleasedBuild.routerJar(TestHome.path()), CONNECT, version))
                .isEmpty();
    }

    @Test
    void aMethodThatOnlyALaterDebeziumHasIsFound(@TempDir Path folder) throws Exception {
        Path jar = new ByteBuddy()
                .redefine(NeedsLaterDebezium.class)
                .make()
                .toJar(folder.resolve("probe.jar").toFile())
                .toPath();

        assertThat(problems(jar, CONNECT, "3.3.2.Final"))
                .singleElement()
                .asString()
                .contains("getStreamingSource");
        assertThat(problems(jar, CONNECT, DEBEZIUM)).isEmpty();
    }

    private static List<String> problems(Path jar, String connect, String version) throws Exception {
        List<String> problems = new ArrayList<>();
        try (URLClassLoader newest = loader(jar, CONNECT, DEBEZIUM);
                URLClassLoader tested = loader(jar, connect, version);
                JarFile classes = new JarFile(jar.toFile())) {
            Linkage compiled = new Linkage(newest);
            Linkage running = new Linkage(tested);
            for (JarEntry entry : classes.stream()
                    .filter(file -> file.getName().endsWith(".class"))
                    .toList()) {
                ClassReader file = new ClassReader(classes.getInputStream(entry));
                String name = file.getClassName().replace("io/outboxcdc/router/", "");
                if (!isNeeded(name, version, NEEDED_FROM)) {
                    continue;
                }
                running.unresolved(file).forEach(member -> problems.add(name + " needs " + member));
                Set<String> overrides = running.overrides(file);
                compiled.overrides(file).stream()
                        .filter(method -> !overrides.contains(method))
                        .forEach(method -> problems.add(name + " overrides no " + method));
            }
        }
        return problems.stream()
                .filter(problem -> isNeeded(problem, version, NEEDED_FROM))
                .toList();
    }

    private static boolean isNeeded(String code, String version, Map<String, String> neededFrom) {
        return neededFrom.entrySet().stream()
                .noneMatch(rule -> code.matches(rule.getKey()) && version.compareTo(rule.getValue()) < 0);
    }

    private static URLClassLoader loader(Path jar, String connect, String version) throws Exception {
        // As in a worker, Connect's API takes precedence over a copy in Debezium's archive.
        return UpstreamFieldsIT.loader(connect, jar.toString(), Releases.debezium(version));
    }
}
