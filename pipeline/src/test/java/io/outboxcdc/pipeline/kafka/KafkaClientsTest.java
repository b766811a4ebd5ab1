package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class KafkaClientsTest {

    /** For example, {@code --bootstrap-servers} names the port of PostgreSQL or of a web server. */
    @Test
    void aServerOfAnotherKindIsReportedAsSuch() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread answering = new Thread(() -> answerAll(server));
            answering.setDaemon(true);
            answering.start();
            Properties client = new Properties();
            client.setProperty("bootstrap.servers", "127.0.0.1:" + server.getLocalPort());

            assertThatThrownBy(() -> KafkaClients.check(client))
                    .isInstanceOf(KafkaException.class)
                    .hasMessageContaining("not a Kafka broker");
        }
    }

    @Test
    void aTimeoutIsNotTakenForSettingsThatAclsHide() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                Admin admin = Admin.create(KafkaClients.withTimeout(
                        Map.of("bootstrap.servers", "127.0.0.1:" + silent.getLocalPort()), Duration.ofMillis(100)))) {
            assertThatThrownBy(() -> KafkaClients.permittedTopicConfigs(admin, List.of("orders")))
                    .isInstanceOf(KafkaException.class)
                    .hasMessageContaining("orders");
        }
    }

    /** The first four bytes are taken for a length, here the greatest that there is. */
    private static void answerAll(ServerSocket server) {
        try {
            while (true) {
                Socket client = server.accept();
                client.getOutputStream().write(new byte[] {0x7F, -1, -1, -1, 'x'});
                client.getOutputStream().flush();
            }
        } catch (IOException e) {
            // The test has ended.
            return;
        }
    }
}
