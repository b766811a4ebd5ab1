package io.outboxcdc.it.platforms;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.KubernetesPage;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.StandInOperator;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.kubernetes.Resources;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import static org.assertj.core.api.Assertions.assertThat;

/** Applies the manifests to a real API server, in one namespace that enforces Pod Security "restricted". */
@Tag("full")
@RequiresProgram(
        value = {"etcd", "kube-apiserver", "kubectl", "openssl"},
        installedInCi = false)
class KubernetesApiIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Unlike apply, this fails if two pipelines share a resource's name. */
    private static final String CREATE = "kubectl create --validate=strict --warnings-as-errors";

    @TempDir
    private static Path folder;

    private static KubernetesApiServer cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new KubernetesApiServer(folder);
        cluster.start();
        Path definitions = Files.createDirectory(folder.resolve("crds"));
        for (String name : List.of("041-Crd-kafkaconnect.yaml", "047-Crd-kafkaconnector.yaml")) {
            try (InputStream definition = KubernetesApiIT.class.getResourceAsStream("/crds/v1/" + name)) {
                Files.copy(Objects.requireNonNull(definition, name), definitions.resolve(name));
            }
        }
        cluster.run(0, """
                kubectl create -f crds
                kubectl create namespace shop
                kubectl label namespace shop pod-security.kubernetes.io/{enforce,warn}=restricted
                kubectl create serviceaccount default
                kubectl wait -f crds --for=condition=Established --timeout=2m
                """);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void theCommandsOfThePageCreateEverythingThatThePodsReferTo() throws Exception {
        KubernetesPage.init(folder, "kafka:9092", "db/shop");
        List<String> apply = KubernetesPage.blocks("Apply");

        // The second block needs running pods. StrimziPipelineIT runs its check.
        assertThat(cluster.run(0, apply.get(0) + apply.get(2))).doesNotContain("Warning");

        JsonNode workloads = get("kafkaconnect/billing-outbox deploy/billing-slot-monitor");
        List<JsonNode> required = workloads.findValues("secretKeyRef").stream()
                .filter(reference -> !reference.path("optional").asBoolean())
                .toList();
        assertThat(required).hasSize(9);
        for (JsonNode reference : required) {
            assertThat(get("secret/" + reference.path("name").asText())
                            .path("data")
                            .fieldNames())
                    .toIterable()
                    .contains(reference.path("key").asText());
        }
        get("configmap/" + workloads.findPath("configMapKeyRef").path("name").asText()
                + " configmap/" + workloads.findPath("configMap").path("name").asText()
                + " pvc/" + workloads.findPath("claimName").asText() + " service/billing-slot-monitor");

        List<String> recover =
                KubernetesPage.blocks("Recover a slot").get(0).lines().toList();
        cluster.run(0, recover.get(0));
        assertThat(get("kafkaconnector/billing").findValuesAsText(StandInOperator.PAUSE))
                .containsExactly("true");
        cluster.run(0, recover.get(2));
        assertThat(get("kafkaconnector/billing").findValuesAsText(StandInOperator.PAUSE))
                .isEmpty();
    }

    @Test
    void theShippedManifestsAndThoseOfUnusualNamesShareANamespace() throws Exception {
        cluster.run(
                0,
                "cd '" + TestHome.path() + "'\n"
                        + CREATE + " --dry-run=server -f connector-configs/strimzi/connectors/\n"
                        + CREATE + " -f connector-configs/strimzi/ -f monitoring/kubernetes/");

        // YAML reads an unquoted "no" as a boolean. The other name is the longest that init accepts.
        for (String name : List.of("no", "x".repeat(36))) {
            Outboxctl.run(
                            Map.of(),
                            "init",
                            folder.resolve(name).toString(),
                            "--name=" + name,
                            "--kubernetes",
                            "--pod-database=db/2026",
                            "--strict-order",
                            "--table=Bücher.Event Log",
                            name.equals("no") ? "--at-least-once" : "--shards=12")
                    .expect(0);
            cluster.run(0, CREATE + " -R -f " + name + "/kubernetes");
            assertThat(get("kafkaconnectors -l strimzi.io/cluster=" + name + "-outbox")
                            .path("items"))
                    .hasSize(name.equals("no") ? 1 : 12);
        }
    }

    /** The API server does not evaluate a custom resource's pod template, so this creates the pod from it. */
    @Test
    void aWorkerPodIsAdmittedOnlyWithItsSecurityContext() throws Exception {
        JsonNode workers = Resources.only(Resources.in("connector-configs/strimzi"), "KafkaConnect")
                .path("spec");
        ObjectNode container = workers.at("/template/connectContainer").deepCopy();
        container
                .put("name", "connect")
                .put("image", workers.path("image").asText())
                .set("resources", workers.path("resources"));
        ObjectNode spec = workers.at("/template/pod").deepCopy();
        spec.putArray("containers").add(container);

        assertThat(JSON.readTree(createPod(0, spec)).at("/status/qosClass").asText())
                .isEqualTo("Burstable");
        container.remove("securityContext");
        assertThat(createPod(1, spec)).contains("PodSecurity");
    }

    private static String createPod(int exitCode, JsonNode spec) throws Exception {
        Files.writeString(folder.resolve("pod.json"), """
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "worker"}, "spec": %s}""".formatted(spec));
        return cluster.run(exitCode, CREATE + " --dry-run=server -o json -f pod.json");
    }

    /** Fails if a resource is missing. */
    private static JsonNode get(String resources) throws Exception {
        return JSON.readTree(cluster.run(0, "kubectl get -o json " + resources));
    }
}
