package io.outboxcdc.it;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static org.awaitility.Awaitility.await;

/** An instance of the relay, from the jar that users start. */
public final class RelayProcess extends LoggedProcess {

    /** For tests of what it counts: one that loses a shard for a moment finds some events published by itself already. */
    static final Map<String, String> COUNTING = Map.of("lease.duration.ms", "60000");

    private static final Duration START = Duration.ofMinutes(3);
    private static final Pattern URL = Pattern.compile("its metrics are at (\\S+)");

    private RelayProcess(ProcessBuilder builder, Path log) {
        super(builder, log, Map.of("RELAY_PASSWORD", RelayStack.PASSWORD));
    }

    /**
     * Starts one.
     *
     * @param folder for its configuration and its log
     * @param more   options in place of the usual ones
     */
    static RelayProcess start(Path folder, String name, String jdbcUrl, String kafka, Map<String, String> more)
            throws IOException {

        return start(TestHome.path(), folder, name, jdbcUrl, kafka, more);
    }

    /** The relay that was built in {@code home}. */
    static RelayProcess startFrom(Path home, Path folder, String name, String jdbcUrl, String kafka)
            throws IOException {
        return start(home, folder, name, jdbcUrl, kafka, Map.of());
    }

    private static RelayProcess start(
            Path home, Path folder, String name, String jdbcUrl, String kafka, Map<String, String> more)
            throws IOException {
        Map<String, String> options = new TreeMap<>(Map.of(
                "jdbc.url", jdbcUrl,
                "jdbc.password", "${env:RELAY_PASSWORD}",
                "kafka.bootstrap.servers", kafka,
                "lease.duration.ms", "2000",
                "http.port", "0"));
        options.putAll(more);
        Path file = folder.resolve(name + ".properties");
        Files.writeString(
                file,
                options.entrySet().stream()
                        .map(option -> option.getKey() + "=" + option.getValue() + "\n")
                        .collect(Collectors.joining()));
        String jar = home.resolve("polling-relay/target/polling-relay.jar").toString();
        RelayProcess relay = new RelayProcess(java(256, "-jar", jar, file.toString()), folder.resolve(name + ".log"));
        relay.start();
        return relay;
    }

    /** Waits until it answers. */
    public RelayProcess awaitReady() {
        awaitUntil(() -> isAlive() && url().isPresent());
        return this;
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(url().orElseThrow().resolve(path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    long metric(String name) throws IOException, InterruptedException {
        HttpResponse<String> answer = get("metrics");
        Matcher line = Pattern.compile("(?m)^" + name + " (\\S+)$").matcher(answer.body());
        if (!line.find()) {
            throw new IllegalStateException("No metric " + name + " in:\n" + answer.body());
        }
        return (long) Double.parseDouble(line.group(1));
    }

    /** An event is in its topic, and marked, a moment before it is counted. */
    void awaitMetric(String name, long value) {
        await(name).atMost(START).until(() -> metric(name), found -> found == value);
    }

    /** SIGSTOP. */
    void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** SIGCONT. */
    void thaw() throws IOException, InterruptedException {
        signal("CONT");
    }

    /** Of the last start: the log is appended to. */
    private Optional<URI> url() {
        return URL.matcher(log()).results().reduce((before, last) -> last).map(found -> URI.create(found.group(1)));
    }
}
