package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.ServerCertificate;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.router.OutboxConnector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The README's connector sends its password only to a server that proves its name. */
@Tag("ci")
class ServerIdentityIT {

    @Test
    void theFileVerifiesTheServer(@TempDir Path folder) throws Exception {
        ServerCertificate own = ServerCertificate.make(folder, "dns:localhost");
        ServerCertificate another = ServerCertificate.make(Files.createDirectory(folder.resolve("another")));
        try (TestServer server = TestServer.start(PostgresVersion.PG18, folder.resolve("data"))) {
            server.run("CREATE ROLE outbox_cdc LOGIN REPLICATION");
            SecuredPipeline.enableTls(server.address(), own);
            await().until(() -> server.one("SHOW ssl").equals("on"));
            Map<String, String> file = ConnectorVariant.theFile();
            file.put("database.port", Integer.toString(server.port()));
            file.put("database.dbname", "postgres");
            assertThat(errors(file)).singleElement().asString().contains("database.sslrootcert");

            file.put("database.sslrootcert", another.certificate().toString());
            assertThat(errors(file)).singleElement().asString().contains("database.sslrootcert");

            file.put("database.sslrootcert", own.certificate().toString());
            assertThat(errors(file)).isEmpty();

            file.put("database.hostname", "127.0.0.1");
            assertThat(errors(file)).singleElement().asString().contains("database.hostname");
        }
    }

    private static List<String> errors(Map<String, String> file) {
        return new OutboxConnector()
                .validate(file).configValues().stream()
                        .flatMap(value -> value.errorMessages().stream())
                        .toList();
    }
}
