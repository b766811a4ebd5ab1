package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.kafka.TopicFollower;
import io.outboxcdc.pipeline.model.Pipeline;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A broker answers at the bootstrap address, and advertises one that only its own network reaches. */
class AdvertisedAddressTest {

    private final ServerSocket broker = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final Properties client = new Properties();
    private int closedPort;

    AdvertisedAddressTest() throws IOException {}

    @BeforeEach
    void start() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closedPort = free.getLocalPort();
        }
        client.putAll(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + broker.getLocalPort(),
                "default.api.timeout.ms",
                "10000",
                "request.timeout.ms",
                "10000"));
        new Thread(this::serve).start();
    }

    @AfterEach
    void stop() throws IOException {
        broker.close();
    }

    @Test
    void deployNamesTheAddressAndDoesNotBlameTheFlag() throws Exception {

        assertThat(Snapshot.readKafka(client, Pipeline.of(Map.of())).problem())
                .get()
                .asString()
                .contains("127.0.0.1:" + closedPort, "advertised.listeners")
                .doesNotContain("Correct --bootstrap-servers");
    }

    @Test
    void followingATopicFailsInsteadOfWaiting() {
        assertThatThrownBy(() -> TopicFollower.matching(client, topic -> false, Optional.empty())
                        .close())
                .hasMessageContaining("127.0.0.1:" + closedPort);
    }

    private void serve() {
        while (!broker.isClosed()) {
            try (Socket socket = broker.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                while (!broker.isClosed()) {
                    byte[] answer = answer(RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt()))));
                    out.writeInt(answer.length);
                    out.write(answer);
                }
            } catch (IOException ignored) {
                // The client has left, or the test has ended.
            }
        }
    }

    private byte[] answer(RequestHeader request) {
        ApiVersionsResponseData versions = new ApiVersionsResponseData();
        versions.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.METADATA));
        MetadataResponseData metadata = new MetadataResponseData();
        metadata.brokers().add(new MetadataResponseBroker().setHost("127.0.0.1").setPort(closedPort));
        metadata.topics()
                .add(new MetadataResponseTopic()
                        .setName("events")
                        .setPartitions(List.of(new MetadataResponsePartition())));
        ApiMessage body = request.apiKey() == ApiKeys.METADATA ? metadata : versions;
        ResponseHeader header = request.toResponseHeader();
        return Utils.toArray(RequestUtils.serialize(header.data(), header.headerVersion(), body, request.apiVersion()));
    }
}
