package io.outboxcdc.it;

import com.github.dockerjava.api.model.ExposedPort;
import io.debezium.testing.testcontainers.DebeziumContainer;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.ConnectRest;
import io.outboxcdc.stack.PostgresAddress;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.postgresql.PostgreSQLContainer;
import org.testcontainers.utility.DockerImageName;

import java.net.URI;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;

import static org.awaitility.Awaitility.await;

/** A container for each part, the worker's made of the image that is shipped. */
final class ContainerEnvironment implements PipelineEnvironment {

    private static final Duration START_BOUND = Duration.ofMinutes(3);
    private static final int STOP_SECONDS = 60;
    private static final int CONNECT_PORT = 8083;
    private static final String CDC_PASSWORD = "cdc";

    private final Network network = Network.newNetwork();
    private final PostgreSQLContainer postgres;
    private final KafkaContainer kafka;
    private final DebeziumContainer connect;

    private ContainerEnvironment(String postgresImage, String kafkaImage, String connectImage) {
        postgres = new PostgreSQLContainer(DockerImageName.parse(postgresImage).asCompatibleSubstituteFor("postgres"))
                .withNetwork(network)
                .withNetworkAliases("postgres")
                .withStartupTimeout(START_BOUND)
                .withCommand("postgres", "-c", "wal_level=logical");
        kafka = new KafkaContainer(DockerImageName.parse(kafkaImage).asCompatibleSubstituteFor("apache/kafka"))
                .withNetwork(network)
                .withListener("kafka:19092")
                .withStartupTimeout(START_BOUND);
        connect = new DebeziumContainer(DockerImageName.parse(connectImage))
                .withKafka(network, "kafka:19092")
                .withEnv("OUTBOX_DB_HOST", "postgres")
                .withEnv("OUTBOX_DB_PORT", "5432")
                .withEnv("OUTBOX_DB_NAME", postgres.getDatabaseName())
                .withEnv("OUTBOX_DB_USER", "outbox_cdc")
                .withEnv("OUTBOX_DB_PASSWORD", CDC_PASSWORD)
                // Debezium's own wait ends before the worker has joined its group.
                .waitingFor(Wait.forHealthcheck().withStartupTimeout(START_BOUND))
                .dependsOn(kafka);
    }

    static ContainerEnvironment start() throws Exception {
        ContainerEnvironment environment =
                new ContainerEnvironment(Images.of("POSTGRES_IMAGE"), Images.of("KAFKA_IMAGE"), Images.connect());
        try {
            Startables.deepStart(environment.postgres, environment.connect).join();
            environment.prepareDatabase();
            return environment;
        } catch (Exception e) {
            environment.close();
            throw e;
        }
    }

    private void prepareDatabase() throws Exception {
        try (Connection connection = postgres().connect();
                Statement statement = connection.createStatement()) {
            SqlScripts.inFolder(TestHome.path().resolve("sql")).applyTo(connection);
            statement.execute("ALTER ROLE outbox_cdc PASSWORD '" + CDC_PASSWORD + "'");
        }
    }

    @Override
    public PostgresAddress postgres() {
        return new PostgresAddress(
                postgres.getHost(),
                postgres.getMappedPort(PostgreSQLContainer.POSTGRESQL_PORT),
                postgres.getDatabaseName(),
                postgres.getUsername(),
                postgres.getPassword());
    }

    @Override
    public String bootstrapServers() {
        return kafka.getBootstrapServers();
    }

    /** A container that is started again is published on another port, which Testcontainers does not notice. */
    @Override
    public ConnectRest connect() {
        String port = Objects.requireNonNull(connect.getCurrentContainerInfo()
                        .getNetworkSettings()
                        .getPorts()
                        .getBindings()
                        .get(ExposedPort.tcp(CONNECT_PORT)))[0]
                .getHostPortSpec();
        return new ConnectRest(URI.create("http://" + connect.getHost() + ":" + port));
    }

    @Override
    public void killWorker() {
        connect.getDockerClient().killContainerCmd(connect.getContainerId()).exec();
    }

    /** SIGTERM, then SIGKILL when that takes too long; returns the exit code, by which one is told from the other. */
    long stopWorker() {
        connect.getDockerClient()
                .stopContainerCmd(connect.getContainerId())
                .withTimeout(STOP_SECONDS)
                .exec();
        return Objects.requireNonNull(
                connect.getCurrentContainerInfo().getState().getExitCodeLong());
    }

    @Override
    public void startWorker() {
        connect.getDockerClient().startContainerCmd(connect.getContainerId()).exec();
        await("the worker has joined its group")
                .atMost(START_BOUND)
                .until(() -> connect().isReady());
    }

    @Override
    public void close() {
        Stream.of(connect, kafka, postgres).forEach(container -> container.stop());
        network.close();
        Images.removeConnect(connect.getDockerImageName());
    }
}
