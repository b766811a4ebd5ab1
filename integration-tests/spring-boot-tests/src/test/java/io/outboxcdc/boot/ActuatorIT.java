package io.outboxcdc.boot;

import com.jayway.jsonpath.JsonPath;
import io.outboxcdc.client.inbox.ParkMessageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads the endpoints through JMX, which needs neither a web server nor classes that differ between Boot versions. */
@Tag("full")
class ActuatorIT extends ListenerFixture {

    static class Orders {
        @KafkaListener(id = "orders", groupId = TOPIC, topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            throw new ParkMessageException("secret reason");
        }
    }

    @Test
    void aParkedMessageIsListedWithoutItsPayloadAndFailsNoProbe() throws Exception {
        startExposed(Orders.class);
        assertThat(read("Health", "health", "$.components.inbox.status")).isEqualTo("UP");

        UUID parked = place("secret key", "secret item");
        UUID waiting = place("secret key", "secret item");

        eventually(() -> assertThat(read("Health", "health", "$.components.inbox.details.*"))
                .isEqualTo(List.of(Map.of("parked", 1L, "waiting", 1L))));
        assertThat(read("Health", "health", "$.components.inbox.status")).isEqualTo("DEGRADED");
        assertThat(read("Health", "health", "$.status")).isEqualTo("UP");
        assertThat(read("Inbox", "consumers", "$..id")).isEqualTo(List.of(parked.toString(), waiting.toString()));
        assertThat(read("Inbox", "consumers", "$..state")).isEqualTo(List.of("parked", "waiting"));
        assertThat(read("Inbox", "consumers", "$").toString())
                .contains(ParkMessageException.class.getName())
                .doesNotContain("secret");
    }

    @Test
    void anInstanceWhoseListenersNeverStartedCountsWhatOthersParked() throws Exception {
        startExposed(Orders.class);
        place("key", "item");
        eventually(() -> assertThat(parked()).hasSize(1));
        context.close();

        startExposed(Orders.class, "spring.kafka.listener.auto-startup=false");

        awaitStatus("DEGRADED");
        assertThat(read("Health", "health", "$.components.inbox.details.*"))
                .isEqualTo(List.of(Map.of("parked", 1L, "waiting", 0L)));
        database.execute("DELETE FROM inbox_message");
        awaitStatus("UP");
    }

    @Test
    void aStoppedInstanceThatCannotReadTheInboxShowsNoCountsAndIsNotDown() throws Exception {
        startExposed(Orders.class, "spring.kafka.listener.auto-startup=false", "outbox.sql.init=never");

        eventually(() -> assertThat((List<?>) read("Health", "health", "$.components.inbox.details.*.error"))
                .hasSize(1));
        assertThat(read("Health", "health", "$..parked")).isEqualTo(List.of());
        assertThat(read("Health", "health", "$.components.inbox.status")).isEqualTo("UP");
    }

    @Test
    void anUnreadableInboxOrAFailedListenerIsDown() {
        startExposed(Orders.class);

        database.execute("ALTER TABLE inbox_message RENAME TO hidden");
        awaitStatus("DOWN");
        database.execute("ALTER TABLE hidden RENAME TO inbox_message");
        awaitStatus("UP");
        context.getBean(KafkaListenerEndpointRegistry.class)
                .getListenerContainer("orders")
                .stopAbnormally(() -> {});
        awaitStatus("DOWN");
    }

    @Test
    void anApplicationWithoutListenersIsUp() throws Exception {
        startExposed(Application.class);

        awaitStatus("UP");
        assertThat(read("Inbox", "consumers", "$.consumers")).isEqualTo(Map.of());
    }

    private void startExposed(Class<?> listener, String... more) {
        Stream<String> exposed = Stream.of(
                "spring.jmx.enabled=true",
                "management.endpoints.jmx.exposure.include=health,inbox",
                "outbox.inbox.metrics-interval=100ms");
        start(listener, Stream.concat(exposed, Stream.of(more)).toArray(String[]::new));
    }

    private void awaitStatus(String status) {
        eventually(() -> assertThat(read("Health", "health", "$.components.inbox.status"))
                .isEqualTo(status));
    }

    private static Object read(String endpoint, String operation, String path) throws JMException {
        ObjectName name = new ObjectName("org.springframework.boot:type=Endpoint,name=" + endpoint);
        return JsonPath.read(
                ManagementFactory.getPlatformMBeanServer().invoke(name, operation, new Object[0], new String[0]), path);
    }
}
