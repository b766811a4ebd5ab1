package io.outboxcdc.it.containers;

import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * {@code docker-compose.yml} as a project of its own, on free ports, with the images that the environment or {@code .env}
 * names. Closing it removes all that it has made.
 */
final class ComposeStack implements AutoCloseable {

    private static final List<String> BUILT = List.of("CONNECT", "MONITOR");
    private static final List<String> PUBLISHED =
            List.of("POSTGRES", "KAFKA", "CONNECT", "MONITOR", "PROMETHEUS", "ALERTMANAGER");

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

    ComposeStack() {
        variables.put("COMPOSE_FILE", "docker-compose.yml:integration-tests/images/without-grafana.yml");
        BUILT.forEach(part -> variables.put(part + "_IMAGE", project + "-" + part.toLowerCase(Locale.ROOT)));
        for (String part : PUBLISHED) {
            String port;
            do {
                port = Integer.toString(freePort());
            } while (variables.containsValue(port));
            variables.put(part + "_PORT", port);
        }
    }

    /** Runs a command as a page shows it, and returns what it prints. */
    String run(String script) throws IOException, InterruptedException {
        return Shell.run(EITHER_COMPOSE + script, variables);
    }

    String port(String part) {
        return requireNonNull(variables.get(part + "_PORT"), part);
    }

    PostgresAddress database() {
        return new PostgresAddress("localhost", Integer.parseInt(port("POSTGRES")), "shop", "shop", "shop");
    }

    String bootstrapServers() {
        return "localhost:" + port("KAFKA");
    }

    /** Ends all processes of a container at once, as a crash does, and not by an order to Docker, which it would obey. */
    void kill(String service) throws IOException, InterruptedException {
        run("docker exec " + container(service) + " sh -c 'kill -9 -1' || true");
    }

    /** When it was started last, and how it is now. */
    String state(String service) throws IOException, InterruptedException {
        return run("docker inspect -f '{{.State.StartedAt}} {{.State.Health.Status}}' " + container(service));
    }

    /** The end of each log, and how the containers are: they are gone when somebody reads why a test failed. */
    String lastWords() throws IOException, InterruptedException {
        return run("docker compose logs --tail 30; docker compose ps");
    }

    private String container(String service) throws IOException, InterruptedException {
        return run("docker compose ps -q " + service).strip();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run("docker compose --profile demo --profile recovery down -v --remove-orphans");
        run("docker image rm -f $CONNECT_IMAGE $MONITOR_IMAGE");
        String label = " -q --filter label=com.docker.compose.project=" + project;
        assertThat(run("docker ps -a" + label + "; docker volume ls" + label + "; docker network ls" + label))
                .as("left behind by %s", project)
                .isBlank();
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
