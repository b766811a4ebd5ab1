package io.outboxcdc.it.compat;

import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import io.outboxcdc.router.internal.upstream.PrivateField;
import io.outboxcdc.router.internal.upstream.PrivateMethods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Resolves the plugin's private fields in the jars of each supported release, without starting anything. */
@Tag("full")
@RequiresProgram("mvn")
class UpstreamFieldsIT {

    private static final Path RUNTIME = TestHome.path().resolve("demo/local-stack/target/runtime");
    private static final List<PrivateField> ALL = Stream.<PrivateField>concat(
                    Stream.of(ConnectField.values()), Stream.of(DebeziumField.values()))
            .toList();

    @Test
    @Tag("ci")
    void thePluginUsesAtMost40Fields() {
        // QueueOwner reads one more, which exists only in a running task. MySqlGapsIT covers it.
        assertThat(ALL.size() + 1).isLessThanOrEqualTo(40);
    }

    @Test
    @Tag("ci")
    void thePluginWritesAtMostSevenFinalFields() throws Exception {
        List<PrivateField> written = new ArrayList<>();
        try (URLClassLoader loader = loader(
                RUNTIME.resolve("plugins").toString(),
                RUNTIME.resolve("connect").toString())) {
            for (PrivateField field : ALL) {
                if (field.isWritten()) {
                    Field declared = field.in(Class.forName(field.owner(), false, loader));
                    // The plugin changes the instance in a Plugin, instead of the field that holds the Plugin.
                    boolean wrapped = declared.getType().getName().equals(ConnectField.PLUGIN_INSTANCE.owner());
                    if (Modifier.isFinal(declared.getModifiers()) && !wrapped) {
                        written.add(field);
                    }
                }
            }
        }

        assertThat(written).contains(ConnectField.PRODUCER).hasSizeLessThanOrEqualTo(7);
    }

    @Test
    @Tag("ci")
    void theManualGivesAReasonForEachField() throws Exception {
        String page = Files.readString(TestHome.path().resolve("docs/internals/inside-the-worker.md"));

        assertThat(ALL).allSatisfy(field -> assertThat(page).contains("`" + field + "`"));
        assertThat(page).contains((ALL.size() + 1) + " private fields");
    }

    @Test
    @Tag("ci")
    void theShippedVersionsHaveEveryField() throws Exception {
        String connect = RUNTIME.resolve("connect").toString();

        assertThat(missing(EnumSet.allOf(ConnectField.class), connect)).isEmpty();
        assertThat(missing(
                        EnumSet.allOf(DebeziumField.class),
                        RUNTIME.resolve("plugins").toString(),
                        connect,
                        mariaDb()))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("io.outboxcdc.it.fixture.Releases#connectMinors")
    void connectHasEveryField(String version) throws Exception {
        Set<ConnectField> fields = EnumSet.allOf(ConnectField.class);
        if (version.compareTo("4.1") < 0) {
            fields.remove(ConnectField.PLUGIN_INSTANCE);
        }

        assertThat(missing(fields, Releases.connect(version))).isEmpty();
        try (URLClassLoader loader = loader(Releases.connect(version))) {
            String runtime = "org.apache.kafka.connect.runtime.";
            assertThat(PrivateMethods.commitTransaction(loader.loadClass(runtime + "ExactlyOnceWorkerSourceTask")))
                    .isNotNull();
            assertThat(loader.loadClass(runtime + "TransformationStage"))
                    .isPublic()
                    .hasPublicMethods("transformClass");
        }
    }

    @ParameterizedTest
    @MethodSource("io.outboxcdc.it.fixture.Releases#debeziumMinors")
    void debeziumHasEveryField(String version) throws Exception {
        String postgres = Releases.debezium(version);
        String guarded = binlogRelease(version);
        String binlog = Releases.fetch(
                "binlog-" + guarded, "copy", "artifact=io.debezium:debezium-connector-binlog:" + guarded);
        Set<DebeziumField> fields = EnumSet.allOf(DebeziumField.class);

        assertThat(missing(fields, postgres, binlog, Releases.connect("4.4.0"), mariaDb()))
                .isEmpty();
    }

    /** The binlog guard needs 3.3, and not every repository has this module's later patch releases. */
    private static String binlogRelease(String debezium) {
        return switch (debezium) {
            case "3.2.2.Final" -> "3.3.2.Final";
            case "3.4.3.Final" -> "3.4.1.Final";
            case "3.5.2.Final" -> "3.5.0.Final";
            case "3.6.4.Final" -> "3.6.1.Final";
            default -> debezium;
        };
    }

    private static String mariaDb() throws Exception {
        String version = System.getProperty("debezium.version");
        return Releases.fetch(
                "mariadb-" + version, "copy-dependencies", "binlog.connector=mariadb", "debezium.version=" + version);
    }

    /** Earlier folders take precedence. */
    static URLClassLoader loader(String... folders) throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String folder : folders) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                for (Path jar :
                        files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                    jars.add(jar.toUri().toURL());
                }
            }
        }
        return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static List<String> missing(Set<? extends PrivateField> fields, String... folders) throws Exception {
        List<String> missing = new ArrayList<>();
        try (URLClassLoader loader = loader(folders)) {
            for (PrivateField field : fields) {
                try {
                    field.in(Class.forName(field.owner(), false, loader));
                } catch (ReflectiveOperationException e) {
                    missing.add(field + ": " + e);
                }
            }
        }
        return missing;
    }
}
