package io.outboxcdc.it;

import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The shipped pipeline with the files of {@code init --secure}, on a broker that denies what is not allowed. The consumer
 * {@code billing} may read only the invoices.
 */
final class SecuredPipeline implements AutoCloseable {

    static final String OAUTH_MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";

    private static final String PAGE = "docs/how-to/secure-the-pipeline.md";

    private final Path folder;
    private final OutboxPipeline pipeline;

    private SecuredPipeline(Path folder, OutboxPipeline pipeline) {
        this.folder = folder;
        this.pipeline = pipeline;
    }

    static SecuredPipeline start(Path folder) throws Exception {
        ServerCertificate certificate = ServerCertificate.make(folder);
        Map<String, String> admin = administrator(certificate);
        Map<String, String> worker = new HashMap<>(admin);
        // Of another group, so that the worker of the page finds nothing that was made by the administrator.
        worker.putAll(Map.of(
                "group.id", "before",
                "config.storage.topic", "before-configs",
                "offset.storage.topic", "before-offsets",
                "status.storage.topic", "before-status"));
        SecuredPipeline secured = new SecuredPipeline(
                folder,
                TestStacks.startWithoutConnector(TestHome.options()
                        .withBrokerSettings(broker(certificate), admin)
                        .withWorkerSettings(worker)));
        try {
            securePostgres(secured.postgres(), certificate);
            assertThat(InitCommandIT.init(
                            secured.generated(),
                            "--name=outbox",
                            "--secure",
                            "--secrets-dir=" + folder,
                            "--consumer=billing"))
                    .isZero();
            secured.secureKafka(admin);
            secured.secureWorker();
            return secured;
        } catch (Exception | AssertionError e) {
            secured.close();
            throw e;
        }
    }

    /** What the page takes for granted. Brokers and controllers know each other by certificate or a password of their own. */
    static Map<String, String> broker(ServerCertificate certificate) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listener.security.protocol.map", "CLIENTS:SASL_SSL,CONTROLLER:SSL",
                "ssl.keystore.type", "PKCS12",
                "ssl.keystore.location", certificate.keyStore().toString(),
                "ssl.keystore.password", ServerCertificate.PASSWORD,
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", certificate.certificate().toString(),
                "listener.name.controller.ssl.client.auth", "required"));
        settings.putAll(Map.of(
                "sasl.enabled.mechanisms", "SCRAM-SHA-512,PLAIN,OAUTHBEARER",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.clients.plain.sasl.jaas.config",
                        plain() + " user_admin=\"" + ServerCertificate.PASSWORD + "\";",
                "listener.name.clients.scram-sha-512.sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required;",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:admin;User:" + ServerCertificate.NAME));
        settings.put(
                "listener.name.clients.oauthbearer.sasl.jaas.config",
                OAUTH_MODULE + " unsecuredLoginStringClaim_sub=\"admin\";");
        return settings;
    }

    static Map<String, String> administrator(ServerCertificate certificate) {
        return Map.of(
                "security.protocol", "SASL_SSL",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", plain() + ";",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", certificate.certificate().toString());
    }

    private static String plain() {
        return "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\""
                + ServerCertificate.PASSWORD + "\"";
    }

    static void securePostgres(PostgresAddress superuser, ServerCertificate certificate) throws Exception {
        try (Connection connection = superuser.connect();
                Statement statement = connection.createStatement()) {
            writeAsServer(connection, "server.crt", certificate.certificateText());
            writeAsServer(connection, "server.key", certificate.keyText());
            writeAsServer(
                    connection, "pg_hba.conf", DocumentedBlocks.of(PAGE, "conf").get(0));
            for (String block : DocumentedBlocks.of(PAGE, "sql")) {
                statement.execute(block);
            }
        }
    }

    /** The server itself writes the file into its data folder, as the user that it runs as. */
    private static void writeAsServer(Connection connection, String file, String text) throws SQLException {
        try (PreparedStatement keep = connection.prepareStatement(
                        "CREATE TEMP TABLE file_line AS SELECT * FROM string_to_table(?, E'\\n') AS line");
                Statement statement = connection.createStatement()) {
            keep.setString(1, text.stripTrailing());
            keep.execute();
            statement.execute("COPY file_line TO PROGRAM 'umask 077; cat > " + file + "'");
            statement.execute("DROP TABLE file_line");
        }
    }

    private void secureKafka(Map<String, String> admin) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("admin.properties"), text(admin));
        Path script = generated().resolve("kafka-admin.sh");
        Files.writeString(
                script,
                Files.readString(script)
                        .replaceFirst(
                                "(?m)^(allow billing --operation Read) --resource.*",
                                "$1 --topic outbox.event.invoice"));
        KafkaScripts.run(
                folder,
                List.of("bash \"$SCRIPT\" \"$KAFKA\" admin.properties --relay"),
                Map.of("SCRIPT", script.toString(), "KAFKA", stack().bootstrapServers()));
    }

    private void secureWorker() throws IOException {
        stack().connectProcess().stop();
        Path file = stack().workFolder().resolve("connect/worker.properties");
        Map<String, String> more = properties(Files.readString(generated().resolve("connect-worker.properties")));
        for (String setting :
                List.of("group.id", "config.storage.topic", "offset.storage.topic", "status.storage.topic")) {
            more.put(setting, shippedWorker().getProperty(setting));
        }
        // Later lines take the place of earlier ones.
        Files.writeString(file, "\n" + text(more), StandardOpenOption.APPEND);
        stack().connectProcess().start();
    }

    private static Properties shippedWorker() {
        try {
            Properties shipped = new Properties();
            shipped.load(new StringReader(
                    Files.readString(TestHome.path().resolve("connector-configs/connect-worker.properties"))));
            return shipped;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The connector that we ship, with the generated logins. */
    Map<String, String> connector() throws IOException {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        ConnectorVariant.settings(Files.readString(generated().resolve("connector.json")))
                .forEach((name, value) -> {
                    if (name.matches(".*\\.(ssl|sasl|security).*")) {
                        settings.put(name, value);
                    }
                });
        return settings;
    }

    /** The generated settings of a client, for any of the logins. */
    Map<String, String> client(String login) {
        try {
            Map<String, String> settings =
                    properties(Files.readString(generated().resolve("clients/billing-consumer.properties"))
                            .replace("billing", login));
            settings.keySet().removeAll(List.of("group.id", "isolation.level"));
            settings.put("bootstrap.servers", stack().bootstrapServers());
            return settings;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A file with these settings. */
    Path clientFile(String login) throws IOException {
        return Files.writeString(folder.resolve(login + ".properties"), text(client(login)));
    }

    /** The database as the page lets programs enter it. */
    String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:%d/%s?sslmode=verify-full&sslrootcert=%s"
                .formatted(postgres().port(), postgres().database(), folder.resolve("ca.pem"));
    }

    LocalStack stack() {
        return pipeline.stack();
    }

    PostgresAddress postgres() {
        return stack().postgres();
    }

    private Path generated() {
        return folder.resolve("generated");
    }

    static Map<String, String> properties(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> all = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> all.put(name, properties.getProperty(name)));
        return all;
    }

    static String text(Map<String, String> settings) {
        StringBuilder text = new StringBuilder();
        settings.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\n'));
        return text.toString();
    }

    @Override
    public void close() {
        pipeline.close();
    }
}
