package io.outboxcdc.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.KubernetesPage;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.stack.LocalStack;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Runs the containers of the manifests in {@code folder} as local processes, with their settings and environment. */
record StandInPods(Path folder, LocalStack stack) {

    /** Takes the port of the stack's worker, which must be stopped. Tracing is on. */
    LoggedProcess startWorker() throws IOException {
        JsonNode spec = resource("kafka-connect.yml", "KafkaConnect").path("spec");
        String settings = spec.path("config")
                .propertyStream()
                .map(setting -> setting.getKey() + "=" + setting.getValue().asText() + "\n")
                .collect(Collectors.joining());
        Files.writeString(
                folder.resolve("pod-worker.properties"),
                Files.readString(stack.workFolder().resolve("connect/worker.properties")) + settings
                        + "bootstrap.servers=" + spec.path("bootstrapServers").asText()
                        + "\nproducer.interceptor.classes=" + NewTraceInterceptor.class.getName());
        Path classes = Files.createDirectories(folder.resolve("classes/io/outboxcdc/it/kubernetes"));
        try (InputStream code = NewTraceInterceptor.class.getResourceAsStream("NewTraceInterceptor.class")) {
            Files.copy(Objects.requireNonNull(code), classes.resolve("NewTraceInterceptor.class"));
        }
        return LoggedProcess.start(
                folder,
                environment(spec),
                LoggedProcess.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-Xmx" + spec.at("/jvmOptions/-Xmx").asText(),
                "-cp",
                "classes:" + TestHome.path() + "/demo/local-stack/target/runtime/connect/*",
                "org.apache.kafka.connect.cli.ConnectDistributed",
                "pod-worker.properties");
    }

    LoggedProcess startMonitor() throws IOException {
        String settings = resource("slot-monitor.yml", "ConfigMap")
                .at("/data/monitor.properties")
                .asText();
        Files.writeString(
                folder.resolve("monitor.properties"),
                settings.replace("0.0.0.0", "127.0.0.1").replace("/var/lib/slot-monitor/", "")
                        + "http.port=0\ndatabase.billing.upkeep.interval=5s\n");
        return LoggedProcess.start(
                folder,
                environment(resource("slot-monitor.yml", "Deployment")),
                LoggedProcess.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-jar",
                TestHome.path() + "/monitoring/target/slot-monitor.jar",
                "monitor.properties");
    }

    /** Runs a command line, with or without its leading {@code kubectl exec}. Like that, it passes input through a pipe. */
    LoggedProcess inMonitorPod(String command) throws IOException {
        JsonNode deployment = resource("slot-monitor.yml", "Deployment");
        Map<String, String> variables = environment(deployment);
        variables.put("PATH", TestHome.path() + ":" + System.getenv("PATH"));
        String inside = command.replaceFirst(
                        "^kubectl exec -it? deploy/"
                                + deployment.at("/metadata/name").asText() + " -- ",
                        "")
                .replaceFirst("< (\\S+)$", "< <(cat $1)");
        if (!inside.startsWith("outboxctl ")) {
            throw new IllegalArgumentException("Not a command of the monitor's pod: " + command);
        }
        return LoggedProcess.start(folder, variables, "bash", "-c", "exec " + inside);
    }

    JsonNode resource(String file, String kind) {
        return Resources.only(Resources.of(folder.resolve("kubernetes").resolve(file)), kind);
    }

    private Map<String, String> environment(JsonNode workload) {
        Map<String, String> variables = new HashMap<>();
        for (JsonNode variable : workload.findPath("env")) {
            JsonNode secret = variable.at("/valueFrom/secretKeyRef");
            variables.put(
                    variable.path("name").asText(),
                    switch (secret.path("key").asText()) {
                        case "username" -> secret.path("name").asText().replace('-', '_');
                        case "password" ->
                            KubernetesPage.password(secret.path("name").asText().replaceFirst(".*-", ""));
                        default -> variable.path("value").asText();
                    });
        }
        variables.replace("CONNECT_URL", stack.connectUrl().toString());
        return variables;
    }
}
