package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.TestHome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Generated and shipped files take nothing away from the other users of a worker or a database server. Needs no stack. */
@Tag("full")
class NeighbourFilesIT {

    private static final String PAGE = "docs/how-to/tls-and-kubernetes.md#generated-files";

    @TempDir
    private Path folder;

    @Test
    void aWorkerGetsNothingButALoginThatItLacks() throws IOException {
        init(Map.of(), "--secure", "--exactly-once");

        assertThat(SecuredPipeline.properties(generated("connect-worker.properties"))
                        .keySet())
                .isNotEmpty()
                .allMatch(key -> key.matches("(sasl|ssl|security)\\..*"));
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
        String printed = init(Map.of(), "--secure")
                .replace(folder.resolve("production").toString(), "production")
                .replace("YOUR_APPLICATION", "shop_app")
                .replace("DATABASE", "shop");

        List<String> shown = DocumentedBlocks.of(PAGE, "sh").stream()
                .skip(2)
                .flatMap(String::lines)
                .map(command -> command.replaceAll("\\./|\"\\$PWD\"/", "")
                        .replace("50GB", "SIZE")
                        .replaceFirst(" &$", ""))
                .toList();
        assertThat(matches("(?m)^ {5}(\\S.*)", printed)).isEqualTo(shown);
    }

    private String init(Map<String, String> environment, String... options) {
        Stream<String> command = Stream.of("init", folder.resolve("production").toString(), "--force");
        return Outboxctl.run(
                        environment, Stream.concat(command, Stream.of(options)).toArray(String[]::new))
                .expect(0)
                .text();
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
