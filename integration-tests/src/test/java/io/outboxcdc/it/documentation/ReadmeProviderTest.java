package io.outboxcdc.it.documentation;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.SecuredPipeline;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.junit.jupiter.api.Test;

import java.net.URL;
import java.net.URLClassLoader;

import static org.assertj.core.api.Assertions.assertThatNoException;

/** With TLS or SASL, Confluent's image first checks the brokers with the worker's file, and without its plugin path. */
class ReadmeProviderTest {

    @Test
    void theProviderLoadsWithOnlyKafkasClients() throws Exception {
        String provider = SecuredPipeline.properties(
                        DocumentedBlocks.of("README.md", "properties").get(0))
                .get("config.providers.file.class");
        URL clients = ConfigProvider.class.getProtectionDomain().getCodeSource().getLocation();

        try (URLClassLoader check = new URLClassLoader(new URL[] {clients}, ClassLoader.getPlatformClassLoader())) {
            assertThatNoException().isThrownBy(() -> check.loadClass(provider));
        }
    }
}
