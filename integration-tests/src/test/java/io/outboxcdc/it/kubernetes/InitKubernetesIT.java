package io.outboxcdc.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** The manifests that init writes. Needs neither a stack nor a cluster. */
@Tag("full")
class InitKubernetesIT {

    @TempDir
    private Path folder;

    @Test
    @Tag("smoke")
    void eachShardsResourceHasTheSettingsOfItsJson() throws Exception {
        init("--name=billing --shards=2 --strict-order --format=cloudevents");

        assertThat(ConnectorFile.parseAll(text("kubernetes/connectors/connector.yml"))
                        .connectors())
                .containsExactly(
                        withoutInterceptors("connector-1-of-2.json"), withoutInterceptors("connector-2-of-2.json"));
    }

    private ConnectorFile withoutInterceptors(String file) throws Exception {
        return ConnectorFile.parse(text(file).replaceFirst("\\{", "{\"producer.override.interceptor.classes\": \"\","));
    }

    @ParameterizedTest
    @ValueSource(strings = {"outbox", "billing", "slot-monitor"})
    void podsHaveTheirVariablesAndMayReachTheirWorkers(String name) throws Exception {
        init("--name=" + name);

        String cluster = workers().at("/metadata/name").asText();
        assertThat(resource("connectors/connector.yml", "KafkaConnector").findValuesAsText("strimzi.io/cluster"))
                .containsExactly(cluster);
        assertThat(workers().findValuesAsText("name")).containsAll(variables("connectors/connector.yml"));
        JsonNode pod = resource("slot-monitor.yml", "Deployment").at("/spec/template");
        JsonNode policy = resource("slot-monitor.yml", "NetworkPolicy");
        assertThat(variables("slot-monitor.yml")).isSubsetOf(pod.findValuesAsText("name"));
        assertThat(pod.findValuesAsText("value")).contains("http://" + cluster + "-connect-api:8083");
        assertThat(policy.findValuesAsText("strimzi.io/cluster")).containsExactly(cluster);
        assertThat(policy.at("/spec/ingress/0/from/0/podSelector/matchLabels")).isEqualTo(pod.at("/metadata/labels"));
        assertThat(resource("slot-monitor.yml", "Deployment")
                        .findPath("startupProbe")
                        .at("/httpGet/path")
                        .asText())
                .isEqualTo("/health/live");
    }

    @Test
    @Tag("smoke")
    void theImagesNameTheVersionAndThePluginsChecksum() throws Exception {
        String version = TestHome.projectVersion();
        Path archive =
                TestHome.path().resolve("smt-outbox-router/target/smt-outbox-router-" + version + "-plugin.tar.gz");
        String checksum = Files.readString(Path.of(archive + ".sha512")).substring(0, 128);
        String connect = "images.test:5000/shop/outbox-connect:" + version + "-" + checksum.substring(0, 12);
        String monitor = "images.test:5000/shop/outbox-monitor:" + version;

        assertThat(init("--name=billing --registry=images.test:5000/shop/"))
                .contains(connect, monitor, "SHA512SUM=" + checksum);

        assertThat(Resources.in(folder.toString()))
                .flatMap(resource -> resource.findValuesAsText("image"))
                .as("the shipped manifests must name the project's version")
                .containsExactly(connect, monitor);
        assertThat(workers().path("spec").has("build"))
                .as("a build pod needs root")
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"--name=a,disabled", "--name=a --at-least-once,disabled", "--name=a --exactly-once,enabled"})
    void theWorkersFollowTheDeliveryMode(String options, String support) throws Exception {
        init(options);

        assertThat(workers().findValuesAsText("exactly.once.source.support")).containsExactly(support);
    }

    @ParameterizedTest
    @CsvSource({"shop/postgres,5432", "postgres://shop:6432/postgres,6432", "jdbc:postgresql://shop/postgres,5432"})
    void everyPodGetsTheAddresses(String database, String port) throws Exception {
        init("--name=a --pod-brokers=k1:9092,k2:9092 --pod-database=" + database);

        assertThat(workers().at("/spec/bootstrapServers").asText()).isEqualTo("k1:9092,k2:9092");
        assertThat(workers().findValuesAsText("value")).startsWith("shop", port, "postgres");
        assertThat(resource("slot-monitor.yml", "Deployment").findValuesAsText("value"))
                .startsWith("shop", port, "postgres")
                .contains("jdbc:postgresql://shop:" + port + "/postgres", "k1:9092,k2:9092");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--name=a --registry=images.test",
                "--name=a_b --force --kubernetes",
                "--name=a- --kubernetes",
                "--name=a --kubernetes --registry=a\"b",
                "--name=a --kubernetes --pod-brokers=kafka",
                "--name=a --kubernetes --pod-database=db",
                "--name=a --kubernetes --pod-database=db1,db2/shop",
                "--name=a --kubernetes --pod-database=postgres://me:hunter2@db/shop"
            })
    void badArgumentsWriteNothing(String options) throws Exception {
        assertThat(run(2, options)).doesNotContain("hunter2");
        assertThat(folder).isEmptyDirectory();
    }

    private String init(String options) throws Exception {
        return run(0, "--kubernetes " + options);
    }

    private String run(int exitCode, String options) throws Exception {
        return Outboxctl.start(("init\n" + folder + "\n" + options.replace(' ', '\n')).split("\n"))
                .expect(exitCode, OperatedPipeline.SOON)
                .everything();
    }

    private List<String> variables(String file) throws Exception {
        return Pattern.compile("\\$\\{env:(\\w+)")
                .matcher(text("kubernetes/" + file))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private JsonNode workers() {
        return resource("kafka-connect.yml", "KafkaConnect");
    }

    private JsonNode resource(String file, String kind) {
        return Resources.only(Resources.of(folder.resolve("kubernetes").resolve(file)), kind);
    }

    private String text(String file) throws Exception {
        return Files.readString(folder.resolve(file));
    }
}
