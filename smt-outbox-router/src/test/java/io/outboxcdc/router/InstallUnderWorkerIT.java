package io.outboxcdc.router;

import io.debezium.heartbeat.DebeziumHeartbeatFactory;
import io.debezium.pipeline.signal.actions.SignalActionProvider;
import io.outboxcdc.router.internal.connector.task.StockTaskLink;
import org.apache.kafka.connect.runtime.isolation.PluginUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

import static io.outboxcdc.router.PluginPath.ROUTER;
import static io.outboxcdc.router.PluginPath.install;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A running worker keeps reading the providers of its own release, and the next worker finds only the installed release. */
class InstallUnderWorkerIT {
    private static final String SERVICES = "META-INF/services/" + SignalActionProvider.class.getName();
    private static final String HEARTBEATS = "META-INF/services/" + DebeziumHeartbeatFactory.class.getName();
    private static final String DEBEZIUM = "debezium-connector-postgres-3.3.2.Final.jar";

    /** The script relies on every release since 0.8.0 listing these. */
    private static final String SINCE_0_8_0 = """
            io.outboxcdc.router.internal.connector.task.StockTaskLink
            io.outboxcdc.router.BinlogReconnectGuard
            """;

    private static final String SINCE_0_12_0 = "io.outboxcdc.router.internal.connector.task.SnapshotOrder\n";

    private final Path folder;
    private final Path releases;

    InstallUnderWorkerIT(@TempDir Path folder, @TempDir Path releases) throws IOException {
        this.folder = folder.toRealPath();
        this.releases = releases;
        new JarOutputStream(Files.newOutputStream(folder.resolve(DEBEZIUM))).close();
    }

    @ParameterizedTest
    @CsvSource({
        "0.8.0, current",
        "0.12.0, current",
        "current, current",
        "current, 0.12.0",
        "0.12.0, current 0.12.0",
        "0.8.0, current 0.12.0 0.99.0",
        "0.8.0, 0.12.0 current current"
    })
    void theRunningReleaseSurvivesAndTheLastInstalledOneLoadsNext(String running, String installed) throws Exception {
        Path last = release(running);
        Files.copy(last, folder.resolve(last.getFileName()));
        try (URLClassLoader worker = startWorker(folder)) {
            List<String> loaded = providers(worker);
            assertThat(loaded).hasSize(running.equals("0.8.0") ? 1 : 2);

            for (String version : installed.split(" ", -1)) {
                last = release(version);
                install(0, folder.toString(), last.toString());
                assertThat(providers(worker)).as("after %s", version).isEqualTo(loaded);
            }
        }

        Path jar = folder.resolve(last.getFileName());
        assertThat(PluginUtils.pluginUrls(folder)).containsExactly(folder.resolve(DEBEZIUM), jar);
        assertThat(jar).hasSameBinaryContentAs(last);
    }

    @ParameterizedTest
    @CsvSource({"0.7.0, current", "0.1.0-SNAPSHOT, current", "current, 0.11.0", "current, 0.8.0"})
    void aReleaseWithoutTheRunningOnesProvidersIsRefused(String running, String installed) throws Exception {
        Path jar = Files.copy(release(running), folder.resolve(release(running).getFileName()));

        install(1, folder.toString(), release(installed).toString());

        assertThat(PluginUtils.pluginUrls(folder)).containsExactly(folder.resolve(DEBEZIUM), jar);
    }

    @Test
    void aJarInASubdirectoryStaysReadableAcrossTwoInstallations() throws Exception {
        Path former = release("0.12.0");
        Files.copy(former, Files.createDirectory(folder.resolve("outbox")).resolve(former.getFileName()));
        try (URLClassLoader worker = startWorker(folder)) {
            install(0, folder.toString());
            install(0, folder.toString());

            assertThat(providers(worker)).containsExactly(SINCE_0_8_0, SINCE_0_12_0);
        }
        assertThat(PluginUtils.pluginUrls(folder)).containsExactly(folder.resolve(DEBEZIUM), folder.resolve(ROUTER));
    }

    /** A zip or {@code cp *.jar} follows the link that the script leaves for a running worker. */
    @Test
    void aCopyOfTheUpgradedDirectoryLoadsOnlyTheNewRelease(@TempDir Path copy) throws Exception {
        List<String> classes = Stream.of(StockTaskLink.class, OutboxRouter.class)
                .map(type -> type.getName().replace('.', '/') + ".class")
                .toList();
        try (JarOutputStream out =
                new JarOutputStream(Files.newOutputStream(folder.resolve("smt-outbox-router-0.11.0.jar")))) {
            for (String name : classes) {
                out.putNextEntry(new JarEntry(name));
            }
        }
        install(0, folder.toString());

        try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder, "*.jar")) {
            for (Path jar : jars) {
                Files.copy(jar, copy.resolve(jar.getFileName()));
            }
        }

        try (URLClassLoader worker = startWorker(copy);
                JarFile current = new JarFile(release("current").toFile())) {
            for (String name : classes) {
                assertThat(worker.getResourceAsStream(name))
                        .hasSameContentAs(current.getInputStream(current.getEntry(name)));
            }
        }
    }

    @Test
    void aJarThatIsALinkToAnotherDirectoryIsUnlinked() throws Exception {
        Path shared = release("0.8.0");
        Files.createSymbolicLink(folder.resolve(shared.getFileName()), shared);
        try (URLClassLoader worker = startWorker(folder)) {
            List<String> loaded = providers(worker);

            install(0, folder.toString());

            assertThat(providers(worker)).isEqualTo(loaded).hasSize(1);
        }
        assertThat(PluginUtils.pluginUrls(folder)).containsExactly(folder.resolve(DEBEZIUM), folder.resolve(ROUTER));
    }

    @Test
    void thisReleaseListsTheProvidersThatTheScriptExpects() throws Exception {
        install(0, folder.toString());

        try (URLClassLoader worker = startWorker(folder)) {
            assertThat(providers(worker)).containsExactly(SINCE_0_8_0, SINCE_0_12_0);
        }
    }

    /** The current jar, or one with just the service files of another release. */
    private Path release(String version) throws IOException {
        if (version.equals("current")) {
            return Path.of("target", ROUTER);
        }
        Path jar = releases.resolve("smt-outbox-router-" + version + ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry(SERVICES));
            out.write(SINCE_0_8_0.getBytes(UTF_8));
            if (Integer.parseInt(version.split("\\.", -1)[1]) >= 12) {
                out.putNextEntry(new JarEntry(HEARTBEATS));
                out.write(SINCE_0_12_0.getBytes(UTF_8));
            }
        }
        return jar;
    }

    private static URLClassLoader startWorker(Path folder) throws IOException {
        List<URL> jars = new ArrayList<>();
        for (Path jar : PluginUtils.pluginUrls(folder)) {
            jars.add(jar.toUri().toURL());
        }
        return new URLClassLoader(jars.toArray(URL[]::new), null);
    }

    /** Reads the service files as {@link java.util.ServiceLoader} does, which reopens each jar by its path. */
    private static List<String> providers(ClassLoader worker) throws IOException {
        List<String> files = new ArrayList<>();
        List<URL> urls = Collections.list(worker.getResources(SERVICES));
        urls.addAll(Collections.list(worker.getResources(HEARTBEATS)));
        for (URL url : urls) {
            URLConnection connection = url.openConnection();
            connection.setUseCaches(false);
            try (InputStream file = connection.getInputStream()) {
                files.add(new String(file.readAllBytes(), UTF_8));
            }
        }
        return files;
    }
}
