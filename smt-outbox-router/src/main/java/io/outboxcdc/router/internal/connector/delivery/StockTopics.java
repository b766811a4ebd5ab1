package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.router.internal.kafka.KafkaTopicCatalog;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.AbstractConfig;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The {@link TaskTopics} of a task of Debezium's own connector classes. Its router opens it, and uses it on the task's thread. */
public final class StockTopics implements AutoCloseable {

    /** The latest task of each connector, by the name that Connect gives its thread. */
    private static final Map<String, Task> TASKS = new ConcurrentHashMap<>();

    private record Task(Map<String, String> settings, AbstractConfig producer, boolean mayCreate, OutageWait outage) {}

    private final String thread;
    private final Task task;
    private final Admin admin;
    private final TaskTopics topics;

    private StockTopics(String thread, Task task) {
        this.thread = thread;
        this.task = task;
        admin = ProducerWatch.adminOf(task.producer);
        topics = new TaskTopics(admin, new KafkaTopicCatalog(admin, false), task.settings, task.mayCreate, task.outage);
    }

    static void register(WorkerTaskAccess worker, Map<String, String> settings) throws ReflectiveOperationException {
        // The wait commits no open transaction, because only the whole guard makes that safe.
        Task task = new Task(settings, worker.producerConfig(), worker.mayCreateTopics(), worker.outageWait());
        TASKS.put("task-thread-" + settings.get("name") + "-0", task);
    }

    /** Empty outside Kafka Connect, and until Debezium has shown the task to the {@link OrderGuard}. */
    public static Optional<StockTopics> open() {
        String thread = Thread.currentThread().getName();
        return Optional.ofNullable(TASKS.get(thread)).map(task -> new StockTopics(thread, task));
    }

    public Map<String, String> settings() {
        return task.settings;
    }

    /** Stops the expiry of earlier dead letters. */
    public void protectLetters(Set<String> letterTopics) {
        topics.protectLetters(letterTopics);
    }

    /** Creates the topic, if it is missing. */
    public void beforeEvent(String topic) {
        topics.beforeRecord(topic);
    }

    /** Whether a dead letter will remain in this topic, which it creates or protects if it can. */
    public boolean keepsLetters(String topic) {
        return topics.keepsLetters(topic, Set.of(topic));
    }

    @Override
    public void close() {
        TASKS.remove(thread, task);
        admin.close(Duration.ZERO);
    }
}
