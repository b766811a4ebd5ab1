package io.outboxcdc.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Validates the monitor's Kubernetes resources, their selectors and the configuration that they supply. */
class SlotMonitorResourcesTest {

    private static final Map<String, Class<? extends HasMetadata>> KINDS = Map.of(
            "ConfigMap", ConfigMap.class,
            "Deployment", Deployment.class,
            "NetworkPolicy", NetworkPolicy.class,
            "PersistentVolumeClaim", PersistentVolumeClaim.class,
            "Service", Service.class);

    /** The model keeps fields that it does not know, for the sake of newer clusters; here they are mistakes. */
    private static final ObjectMapper STRICT = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .annotationIntrospector(new JacksonAnnotationIntrospector() {
                private static final long serialVersionUID = 1L;

                @Override
                public Boolean hasAnySetter(MapperConfig<?> config, Annotated method) {
                    return false;
                }
            })
            .build();

    private static final List<JsonNode> RESOURCES =
            Resources.of(Resources.HOME.resolve("monitoring/kubernetes/slot-monitor.yml"));

    @Test
    void everyResourceIsWhatKubernetesKnows() throws IOException {
        for (JsonNode resource : Resources.in("monitoring/kubernetes")) {
            HasMetadata read = read(resource);

            assertThat(read.getApiVersion())
                    .isEqualTo(resource.path("apiVersion").asText());
            assertThat(read.getMetadata().getName()).isNotBlank();
        }
    }

    @Test
    void aMisspeltFieldWouldBeSeen() {
        ObjectNode deployment = Resources.only(RESOURCES, "Deployment").deepCopy();
        ((ObjectNode) deployment.at("/spec/template/spec/containers/0")).put("imagePullPolice", "Always");

        assertThatThrownBy(() -> read(deployment))
                .isInstanceOf(UnrecognizedPropertyException.class)
                .hasMessageContaining("imagePullPolice");
    }

    @Test
    void deploymentAndServiceFindTheSamePod() throws IOException {
        Deployment deployment = (Deployment) read(Resources.only(RESOURCES, "Deployment"));
        Service service = (Service) read(Resources.only(RESOURCES, "Service"));

        Map<String, String> pod =
                deployment.getSpec().getTemplate().getMetadata().getLabels();
        assertThat(deployment.getSpec().getSelector().getMatchLabels()).isEqualTo(pod);
        assertThat(service.getSpec().getSelector()).isEqualTo(pod);
    }

    @Test
    void theMonitorTakesItsConfigurationWithTheVariablesThatThePodHas(@TempDir Path folder) throws Exception {
        ConfigMap map = (ConfigMap) read(Resources.only(RESOURCES, "ConfigMap"));
        Path file = Files.writeString(
                folder.resolve("monitor.properties"), map.getData().get("monitor.properties"));
        Map<String, String> variables = new HashMap<>();
        for (JsonNode variable : Resources.only(RESOURCES, "Deployment").findPath("env")) {
            variables.put(variable.path("name").asText(), variable.path("value").asText("secret-0123456789"));
        }

        Configuration configuration = ConfigurationReader.read(file, variables, AlertRule.names());

        assertThat(configuration.databases()).hasSize(1);
        assertThat(configuration.upkeeps()).hasSize(1);
        assertThat(configuration.recoveries()).hasSize(1);
    }

    private static HasMetadata read(JsonNode resource) {
        return STRICT.readValue(
                resource.toString(), KINDS.get(resource.path("kind").asText()));
    }
}
