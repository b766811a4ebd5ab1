package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.router.internal.kafka.KafkaTopicCatalog;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.AbstractConfig;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The {@link TaskTopics} of a task of Debezium's own connector classes. Its router opens it, and uses it on the task's thread. */
public final class StockTopics implements AutoCloseable {

    /** The latest task of each connector, by the name that Connect gives its thread. */
    private static final Map<String, Task> TASKS = new ConcurrentHashMap<>();

    private record Task(ConnectorSettings settings, AbstractConfig producer, boolean mayCreate, OutageWait outage) {}

    private final String thread;
    private final Task task;
    private final Admin admin;
    private final TaskTopics topics;
    private final boolean namesAreFinal;

    private StockTopics(String thread, Task task) {
        this.thread = thread;
        this.task = task;
        admin = ProducerWatch.adminOf(task.producer);
        topics = new TaskTopics(
                admin, new KafkaTopicCatalog(admin, false), task.settings, task.mayCreate, task.outage, topic -> {});
        namesAreFinal = task.settings.endsWithRouter();
        topics.protectLetters();
    }

    static void register(WorkerTaskAccess worker, ConnectorSettings settings) throws ReflectiveOperationException {
        // The wait commits no open transaction, because only the whole guard makes that safe.
        Task task = new Task(settings, worker.producerConfig(), worker.mayCreateTopics(), worker.outageWait());
        TASKS.put("task-thread-" + settings.all().get("name") + "-0", task);
    }

    /** Empty outside Kafka Connect, and until Debezium has shown the task to the {@link OrderGuard}. */
    public static Optional<StockTopics> open() {
        String thread = Thread.currentThread().getName();
        return Optional.ofNullable(TASKS.get(thread)).map(task -> new StockTopics(thread, task));
    }

    public ConnectorSettings settings() {
        return task.settings;
    }

    /** Creates the topic, if it is missing and no later transform can rename it. */
    public void beforeEvent(String topic) {
        if (namesAreFinal) {
            topics.beforeRecord(topic);
        }
    }

    /** Whether a dead letter will remain in this topic, which it creates or protects if it can. */
    public boolean keepsLetters(String topic) {
        return topics.keepsLetters(topic, true);
    }

    @Override
    public void close() {
        TASKS.remove(thread, task);
        admin.close(Duration.ZERO);
    }
}
