package io.outboxcdc.boot;

import com.jayway.jsonpath.JsonPath;
import io.outboxcdc.spring.InboxAutoConfiguration;
import io.outboxcdc.spring.OutboxAutoConfiguration;
import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.UrlResource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.KafkaListenerErrorHandler;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Mistakes stop the application at startup. Nothing here opens a connection. */
class ConfigurationIT {

    private static final String INBOX = "inboxContainerFactory";

    private final DataSource dataSource = new DriverManagerDataSource();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OutboxAutoConfiguration.class, InboxAutoConfiguration.class))
            .withPropertyValues("outbox.json-mapper=jackson2");
    private final ApplicationContextRunner consuming = application
            .withPropertyValues("spring.kafka.listener.auto-startup=false")
            .withBean(DataSource.class, () -> dataSource)
            .withBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(dataSource))
            .withBean(ConsumerFactory.class, () -> new DefaultKafkaConsumerFactory<>(Map.of()));

    @EnableKafka
    static class Unsafe {
        @Async
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        @KafkaListener(
                topics = "a",
                containerFactory = INBOX,
                batch = "true",
                properties = "isolation.level=read_uncommitted")
        String on(List<String> values, Acknowledgment acknowledgment) {
            return "reply";
        }
    }

    @EnableKafka
    static class Competing {
        @KafkaListener(topics = "shared", groupId = "g", containerFactory = INBOX)
        void one(String value) {}

        @KafkaListener(topics = "shared", groupId = "g", containerFactory = INBOX)
        void other(String value) {}
    }

    @EnableKafka
    @KafkaListener(topics = "a", groupId = "g", containerFactory = INBOX, errorHandler = "ignore")
    static class Swallowing {
        @KafkaHandler
        void typed(Integer value) {}

        @KafkaHandler(isDefault = true)
        void other(Object value) {}
    }

    @Test
    void refusesHandlersThatWouldSwallowMessages() {
        consuming
                .withBean("ignore", KafkaListenerErrorHandler.class, () -> (message, failure) -> null)
                .withUserConfiguration(Swallowing.class)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("remove errorHandler", "isDefault"));
    }

    @Test
    void namesEveryProblemOfAListener() {
        consuming
                .withUserConfiguration(Unsafe.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "Unsafe.on",
                                "groupId",
                                "batch",
                                "isolation.level",
                                "void",
                                "Acknowledgment",
                                "@Async",
                                "REQUIRES_NEW"));
    }

    @Test
    void refusesListenersThatWouldSplitATopic() {
        consuming
                .withUserConfiguration(Competing.class)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("shared", "groupId"));
    }

    @Test
    void backsOffWithoutADataSource() {
        application.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(OutboxPublisher.class));
    }

    @ParameterizedTest
    @CsvSource({
        "outbox.inbox.retry.max-attempts,0",
        "outbox.inbox.retry.max-delay,1ms",
        "outbox.inbox.retention.window,0",
        "outbox.max-record-size,3GB",
        "outbox.sql.init,maybe"
    })
    void namesAnInvalidProperty(String name, String value) {
        application
                .withPropertyValues(name + "=" + value)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(name));
    }

    @Test
    void describesEveryPropertyToTheIde() throws IOException {
        List<Map<String, Object>> properties = new ArrayList<>();
        for (var file : Collections.list(
                getClass().getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
            properties.addAll(JsonPath.<List<Map<String, Object>>>read(
                    new UrlResource(file).getContentAsString(StandardCharsets.UTF_8),
                    "$.properties[?(@.name =~ /outbox.*/)]"));
        }

        assertThat(properties)
                .allSatisfy(property -> assertThat(property).containsKey("description"))
                .extracting("name")
                .contains("outbox.sql.init", "outbox.inbox.retry.max-attempts");
    }
}
