package io.outboxcdc.boot;

import io.outboxcdc.spring.AggregateEvent;
import io.outboxcdc.spring.InboxAutoConfiguration;
import io.outboxcdc.spring.OutboxAutoConfiguration;
import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.nio.file.Path;
import java.util.Map;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** In its own JVM, because only a really absent library shows a class that links against it. */
@Tag("full")
class MinimalApplicationIT {

    static final class Main {
        public static void main(String[] arguments) {
            try (var context =
                    Application.on(arguments[0], "outbox.sql.init=without-slot").run()) {
                context.getBean(TransactionTemplate.class)
                        .executeWithoutResult(status -> context.getBean(OutboxPublisher.class)
                                .publish("parcel", 1, "Sent", new Parcel.Sent("a")));
            }
        }

        private Main() {}
    }

    @EnableKafka
    static final class TypedListener {
        @KafkaListener(topics = "outbox.event.parcel", groupId = "g", containerFactory = "inboxContainerFactory")
        void on(Sent event) {}
    }

    @EnableKafka
    static final class TextListener {
        @KafkaListener(topics = "outbox.event.parcel", groupId = "g", containerFactory = "inboxContainerFactory")
        void on(String payload) {}
    }

    @AggregateEvent(aggregateType = "parcel", aggregateId = "id")
    record Sent(long id) {}

    /** Starts a context with one listener class, and opens no connection. */
    static final class ListenerMain {
        public static void main(String[] arguments) throws ClassNotFoundException {
            DataSource source = new DriverManagerDataSource();
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(OutboxAutoConfiguration.class, InboxAutoConfiguration.class))
                    .withPropertyValues("spring.kafka.listener.auto-startup=false")
                    .withBean(DataSource.class, () -> source)
                    .withBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(source))
                    .withBean(ConsumerFactory.class, () -> new DefaultKafkaConsumerFactory<>(Map.of()))
                    .withUserConfiguration(Class.forName(arguments[0]))
                    .run(context -> System.out.println("Started: " + (context.getStartupFailure() == null)));
        }

        private ListenerMain() {}
    }

    @ParameterizedTest
    @CsvSource({
        "TypedListener, jackson, false",
        "TextListener, jackson, true",
        "TypedListener, jackson-databind-3, true"
    })
    void onlyAListenerThatNeedsAJsonMapperIsRefusedWithoutOne(
            String listener, String absent, boolean starts, @TempDir Path folder) throws Exception {
        String[] command = {
            Program.JAVA,
            "-cp",
            Program.classPathWithout(absent),
            ListenerMain.class.getName(),
            getClass().getName() + "$" + listener
        };

        try (Program program = Program.start(folder, Map.of(), command)) {
            program.assertSucceeds();

            assertThat(program.output()).contains("Started: " + starts);
            assertThat(program.output().contains("spring-boot-starter-json")).isEqualTo(!starts);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "|kafka"})
    void publishesWithoutTheOptionalLibraries(String alsoAbsent, @TempDir Path folder) throws Exception {
        String otherJackson =
                SpringBootVersion.getVersion().startsWith("3") ? "jackson-databind-3" : "jackson-databind-2";
        String classPath = Program.classPathWithout(
                "micrometer-(core|tracing|metrics)|actuator|health|brave|opentelemetry|hibernate|jpa|spring-orm|flyway|modulith|r2dbc|kotlin|"
                        + otherJackson + alsoAbsent);
        String url = Postgres.newDatabase();

        try (Program program =
                Program.start(folder, Map.of(), Program.JAVA, "-cp", classPath, Main.class.getName(), url)) {
            program.assertSucceeds();
        }

        assertThat(Postgres.jdbc(url).queryForList("SELECT payload ->> 'parcel_label' FROM outbox", String.class))
                .containsExactly("a");
    }
}
