package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The lag itself is read from a real broker, in {@code ConnectMetricsIT}. */
class GroupReaderTest {

    @Test
    void aSecretThatAConfigProviderKnowsIsFound(@TempDir Path folder) throws IOException {
        Path secrets = Files.writeString(folder.resolve("secrets.properties"), "key=open sesame");
        Map<String, String> kafka = Map.of(
                "bootstrap.servers",
                "127.0.0.1:1",
                "group.id",
                "not the admin client's",
                "config.providers",
                "file",
                "config.providers.file.class",
                FileConfigProvider.class.getName(),
                "config.providers.file.param.allowed.paths",
                folder.toString(),
                "ssl.key.password",
                "${file:" + secrets + ":key}");

        AdminClientConfig config = new AdminClientConfig(GroupReader.settings(kafka));

        assertThat(config.getPassword("ssl.key.password").value()).isEqualTo("open sesame");
        assertThat(config.originals()).doesNotContainKey("group.id");
    }

    @Test
    void whereNoBrokerAnswersThereIsNoLag() {
        try (GroupReader reader = new GroupReader(Map.of("bootstrap.servers", "127.0.0.1:1"), List.of("billing"))) {
            assertThat(reader.read()).isEmpty();
        }
    }
}
