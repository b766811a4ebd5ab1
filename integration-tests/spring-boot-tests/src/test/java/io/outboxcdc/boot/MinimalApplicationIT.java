package io.outboxcdc.boot;

import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.transaction.support.TransactionTemplate;

import java.nio.file.Path;
import java.util.Map;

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
