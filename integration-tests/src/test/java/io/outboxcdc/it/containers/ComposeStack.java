package io.outboxcdc.it.containers;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Images;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.stack.LogLinks;
import io.outboxcdc.stack.PostgresAddress;
import org.awaitility.core.ThrowingRunnable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * {@code docker-compose.yml} as a project of its own, on free ports, with the images that the environment or {@code .env}
 * names. It runs in a copy of the checkout, made as a clone with umask 027. Closing it removes all that it has made.
 */
final class ComposeStack implements AutoCloseable {

    static final String UP = "docker compose up -d --wait";
    static final Duration RECOVERY = Duration.ofMinutes(3);

    private static final String PAGE = "docs/tutorial/first-event.md#run-in-containers";
    private static final List<String> BUILT = List.of("CONNECT", "MONITOR");
    private static final List<String> PUBLISHED =
            List.of("POSTGRES", "KAFKA", "CONNECT", "MONITOR", "PROMETHEUS", "ALERTMANAGER");
    private static final String ARTIFACTS =
            "cli/target/{lib,outboxctl.jar} monitoring/target/lib smt-outbox-router/target/{*-plugin.tar.gz,jmx-exporter}";

    /** Runs the standalone program where Docker lacks the plugin. */
    private static final String EITHER_COMPOSE = """
            docker() {
              if [ "$1" = compose ] && ! command docker compose version >/dev/null 2>&1; then
                docker-compose "${@:2}"
              else
                command docker "$@"
              fi
            }
            """;

    private final String project = "outbox-it-" + UUID.randomUUID().toString().substring(0, 8);
    private final Map<String, String> variables = new HashMap<>(Map.of("COMPOSE_PROJECT_NAME", project));
    private final Path folder = Files.createTempDirectory("compose");

    ComposeStack() throws IOException, InterruptedException {
        variables.put("CHECKOUT", folder.resolve("checkout").toString());
        variables.put("COMPOSE_FILE", "docker-compose.yml:integration-tests/images/without-grafana.yml");
        BUILT.forEach(part -> variables.put(part + "_IMAGE", project + "-" + part.toLowerCase(Locale.ROOT)));
        for (String part : PUBLISHED) {
            String port;
            do {
                port = Integer.toString(freePort());
            } while (variables.containsValue(port));
            variables.put(part + "_PORT", port);
        }
        Shell.run("""
                umask 027
                mkdir "$CHECKOUT"
                git ls-files -z --cached --others --exclude-standard |
                  tar -c --ignore-failed-read %s --null -T - | tar -x --no-same-permissions -C "$CHECKOUT"
                """.formatted(buildsFromSource() ? "" : ARTIFACTS), variables);
    }

    /** Whether Docker compiles the project. Otherwise the copy also gets the host's artifacts. */
    static boolean buildsFromSource() {
        return !Images.of("MAVEN_IMAGE").isEmpty();
    }

    /** The one block of Compose's page that begins with this text. */
    static String shown(String begin) {
        List<String> found = DocumentedBlocks.of(PAGE, "sh").stream()
                .filter(block -> block.startsWith(begin))
                .toList();
        assertThat(found).as("blocks that begin with: %s", begin).hasSize(1);
        return found.get(0);
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(RECOVERY)
                .ignoreExceptions()
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(assertion);
    }

    /** Runs a command as a page shows it, and returns what it prints. */
    String run(String script) throws IOException, InterruptedException {
        // "docker compose exec" forwards its input, and some commands would wait for it.
        return Shell.run(EITHER_COMPOSE + "exec </dev/null; cd \"$CHECKOUT\"\n" + script, variables);
    }

    /** Runs a statement as the superuser. */
    String sql(String statement) throws IOException, InterruptedException {
        return run("docker compose exec -T postgres psql -Atq -v ON_ERROR_STOP=1 -U postgres shop <<'SQL'\n" + statement
                        + "\nSQL")
                .strip();
    }

    String port(String part) {
        return requireNonNull(variables.get(part + "_PORT"), part);
    }

    PostgresAddress database() {
        return login("shop", "shop");
    }

    PostgresAddress login(String user, String password) {
        return new PostgresAddress("localhost", Integer.parseInt(port("POSTGRES")), "shop", user, password);
    }

    String bootstrapServers() {
        return "localhost:" + port("KAFKA");
    }

    /** Ends all processes of a container at once, as a crash does. Docker would not restart one that it had killed itself. */
    void kill(String service) throws IOException, InterruptedException {
        run("docker exec " + container(service) + " sh -c 'kill -9 -1' || true");
    }

    /** The time of the last start, and the health. */
    String state(String service) throws IOException, InterruptedException {
        return run("docker inspect -f '{{.State.StartedAt}} {{.State.Health.Status}}' " + container(service));
    }

    /** The end of each log and the containers' states, for the message of a failed test. */
    String lastWords() throws IOException, InterruptedException {
        return run("docker compose logs --tail 30; docker compose ps");
    }

    private String container(String service) throws IOException, InterruptedException {
        return run("docker compose ps -q " + service).strip();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        Path log = LogLinks.appendTo(folder.resolve("compose.log")).file().toPath();
        Files.writeString(log, run("docker compose --profile demo logs --no-color || true"));
        run("docker compose --profile demo down -v --remove-orphans --rmi local");
        run("docker image rm -f $CONNECT_IMAGE $MONITOR_IMAGE");
        String label = " -q --filter label=com.docker.compose.project=" + project;
        assertThat(run("docker ps -a" + label + "; docker volume ls" + label + "; docker network ls" + label))
                .as("left behind by %s", project)
                .isBlank();
        Shell.run("rm -r \"$FOLDER\"", Map.of("FOLDER", folder.toString()));
    }

    /** Below the range from which Linux numbers outgoing connections, as in the local stack: those take none of them. */
    private static int freePort() {
        while (true) {
            int port = RandomGenerator.getDefault().nextInt(15_000, 32_768);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException e) {
                // Taken; the next one.
            }
        }
    }
}
