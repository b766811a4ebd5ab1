package io.outboxcdc.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** What {@code outboxctl verify} printed and wrote. */
public record VerifyRun(int exitCode, Outboxctl process, JsonNode json) {

    static final int CLEAN = 0;
    static final int NOT_CLEAN = 3;
    static final int UNDECIDED = 4;

    /** The login that it has; its rights must be enough. */
    static final String MONITOR = "outbox_monitor";

    static final String PASSWORD = "not-to-be-shown";

    private static final Duration BOUND = Duration.ofMinutes(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Compares the outbox and the topics of a stack. */
    public static VerifyRun of(LocalStack stack, Path folder, String... more) throws Exception {
        return of(stack.postgres(), stack.bootstrapServers(), folder, more);
    }

    /** Compares the outbox of any database with the topics of any brokers. */
    static VerifyRun of(PostgresAddress database, String bootstrapServers, Path folder, String... more)
            throws Exception {
        Path json = folder.resolve("verify.json");
        List<String> arguments = new ArrayList<>(List.of(
                "verify",
                "--jdbc-url",
                TestStacks.jdbcUrl(database) + "?user=" + MONITOR,
                "--bootstrap-servers",
                bootstrapServers,
                "--json",
                json.toString()));
        arguments.addAll(List.of(more));
        Outboxctl process = Outboxctl.startWith(Map.of("PGPASSWORD", PASSWORD), arguments.toArray(String[]::new));
        int exitCode = process.awaitExit(BOUND);
        assertThat(json).as(process.everything()).exists();
        return new VerifyRun(exitCode, process, JSON.readTree(json.toFile()));
    }

    /** Fails, with all that was printed, unless the exit code says clean. */
    public VerifyRun assertClean() {
        assertThat(exitCode).as(process.everything()).isEqualTo(CLEAN);
        return this;
    }

    /** One of the report's counts. */
    public long count(String name) {
        return json.path("counts").required(name).asLong();
    }

    List<String> ids(String kind) {
        List<String> ids = new ArrayList<>();
        for (JsonNode finding : json.path("findings")) {
            if (finding.path("kind").asText().equals(kind)) {
                ids.add(finding.path("id").asText());
            }
        }
        assertThat(count(kind)).isEqualTo(ids.size());
        return ids;
    }
}
