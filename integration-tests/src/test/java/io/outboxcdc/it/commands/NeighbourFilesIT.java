package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.TestHome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Generated and shipped files take nothing away from the other users of a worker or a database server. Needs no stack. */
@Tag("ci")
class NeighbourFilesIT {

    private static final String PAGE = "docs/how-to/tls-and-kubernetes.md#generated-files";
    private static final String PASSWORD_FILE = "--password-file=/opt/kafka/secrets/db";
    private static final String PATTERN = "config.providers.env.param.allowlist.pattern";
    private static final String PATHS = "config.providers.file.param.allowed.paths";
    private static final String BARE =
            "group.id=g\nconfig.storage.topic=c\noffset.storage.topic=o\nstatus.storage.topic=s\n";
    private static final String SHARED = BARE + """
            config.providers=vault,file,env
            config.providers.file.class=com.example.Files
            config.providers.env.class=com.example.Variables
            """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"--format=json", PASSWORD_FILE, "--secure"})
    void aWorkerKeepsItsProvidersWhetherOrNotInitHasReadIt(String option) throws IOException {
        for (Map<String, String> worker : List.of(
                appendedTo(SHARED, Map.of(), option), appendedTo(SHARED, Map.of(), option, workerConfig(SHARED)))) {
            assertThat(worker)
                    .containsAllEntriesOf(SecuredPipeline.properties(SHARED))
                    .doesNotContainKeys(PATTERN, PATHS);
        }
    }

    @Test
    void aWorkersLimitsAreWidenedOnceAndItsTuningIsKept() throws IOException {
        String limited = SHARED + PATTERN + "=CRM_\\\\w+\n" + PATHS + "=/etc/crm\nrebalance.timeout.ms=90000\n";

        Map<String, String> worker = appendedTo(limited, Map.of(), PASSWORD_FILE, workerConfig(limited));

        assertThat(worker)
                .containsEntry(PATTERN, "CRM_\\w+|OUTBOX_.*")
                .containsEntry(PATHS, "/etc/crm,/opt/kafka/secrets")
                .containsEntry("rebalance.timeout.ms", "90000");
        String widened = limited + generated("connect-worker.properties");
        assertThat(appendedTo(widened, Map.of(), PASSWORD_FILE, workerConfig(widened)))
                .isEqualTo(worker);
    }

    @Test
    void providersThatAWorkerLacksAreAddedWithLimits() throws IOException {
        String vault = BARE + "config.providers=vault\n";
        Path file = Files.writeString(folder.resolve("existing.properties"), vault);

        assertThat(appendedTo(vault, Map.of("WORKER_CONFIG", file.toString()), PASSWORD_FILE))
                .containsEntry("config.providers", "vault,env,file")
                .containsKeys("config.providers.env.class", "config.providers.file.class")
                .containsEntry(PATTERN, "OUTBOX_.*")
                .containsEntry(PATHS, "/opt/kafka/secrets");
    }

    @Test
    void theServersFileSetsNoWalLimit() throws IOException {
        init(Map.of());

        assertThat(SecuredPipeline.properties(generated("postgresql.conf")))
                .containsOnlyKeys("wal_level", "track_commit_timestamp");
    }

    @Test
    void everyMonitorWatchesEverySlot() throws IOException {
        init(Map.of(), "--name=billing", "--shards=2", "--kubernetes");

        assertThat(List.of(
                        generated("slot-monitor.properties"),
                        generated("kubernetes/slot-monitor.yml"),
                        shipped("monitoring/slot-monitor.properties"),
                        shipped("monitoring/kubernetes/slot-monitor.yml")))
                .allSatisfy(file -> assertThat(file).containsPattern("(?m)\\.slots=[\\w,]+,\\*$"));
    }

    @Test
    void thePrintedStepsAreThoseOfThePage() throws IOException {
        String printed = init(Map.of(), PASSWORD_FILE, workerConfig(BARE), "--secure", "--exactly-once")
                .replace(folder.resolve("production").toString(), "production")
                .replace("YOUR_APPLICATION", "shop_app")
                .replace("DATABASE", "shop");

        assertThat(matches("(?m)^(\\d\\. [\\w ]+)", printed))
                .isEqualTo(matches("(?m)^## ([2-9]\\. .+)", shipped(PAGE)));
        List<String> shown = DocumentedBlocks.of(PAGE, "sh").stream()
                .skip(1)
                .flatMap(String::lines)
                .map(command -> command.replaceAll("\\./|\\$PWD/", "")
                        .replace("50GB", "SIZE")
                        .replaceFirst(" &$", ""))
                .toList();
        assertThat(matches("(?m)^ {5}(\\S.*)", printed)).isEqualTo(shown);
    }

    /** The worker's settings after the generated file has been appended to its own. */
    private Map<String, String> appendedTo(String worker, Map<String, String> environment, String... options)
            throws IOException {
        init(environment, options);
        return SecuredPipeline.properties(worker + generated("connect-worker.properties"));
    }

    private String init(Map<String, String> environment, String... options) {
        Stream<String> command = Stream.of("init", folder.resolve("production").toString(), "--force");
        return Outboxctl.run(
                        environment, Stream.concat(command, Stream.of(options)).toArray(String[]::new))
                .expect(0)
                .text();
    }

    private String workerConfig(String properties) throws IOException {
        return "--worker-config=" + Files.writeString(folder.resolve("existing.properties"), properties);
    }

    private String generated(String file) throws IOException {
        return Files.readString(folder.resolve("production").resolve(file));
    }

    private static String shipped(String file) throws IOException {
        return Files.readString(TestHome.path().resolve(file));
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
