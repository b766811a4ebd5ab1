package io.outboxcdc.router.internal.hold;

import io.outboxcdc.router.internal.decode.CurrentColumns;
import io.outboxcdc.router.internal.decode.OutboxEvent;
import io.outboxcdc.router.internal.decode.TableName;
import io.outboxcdc.router.internal.route.Verdict;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;

import java.util.Objects;
import java.util.Optional;

/**
 * The router's link to its task. This base class stands for a task that keeps no state, such as Debezium's own. Connect applies
 * transforms on the thread that polls the task, so the task binds its gate to that thread.
 */
public class EventGate {

    public static final CurrentColumns.Lookup CATALOG =
            (record, table) -> current().columns(record, table);

    private static final EventGate NONE = new EventGate();
    private static final ThreadLocal<EventGate> BOUND = new ThreadLocal<>();

    public static EventGate current() {
        return Objects.requireNonNullElse(BOUND.get(), NONE);
    }

    final void bind() {
        BOUND.set(this);
    }

    static void unbind() {
        BOUND.remove();
    }

    /** Whether Connect may skip the record if the router throws. True if the connector's configuration is unknown. */
    public boolean maySkip(ConnectRecord<?> record) {
        return StockTaskLink.maySkip(record);
    }

    Optional<CurrentColumns> columns(ConnectRecord<?> record, TableName table) {
        return StockTaskLink.columns(record, table);
    }

    /** Records an event that is about to be sent to its topic. */
    public void recordEvent(OutboxEvent event) {}

    /**
     * The decoded event if this record was held and is now being released; otherwise empty. The task decodes it, because the router's
     * settings may have changed since the row was written.
     */
    public Optional<OutboxEvent> released(ConnectRecord<?> record) {
        return Optional.empty();
    }

    /** Whether a record may be routed now under {@code on.invalid.event=hold}. If not, the router drops it, and the task offers it again later. */
    public boolean admits(ConnectRecord<?> record) {
        throw new ConnectException(TaskCode.HOLD_UNSUPPORTED.message(
                "on.invalid.event=hold needs connector.class=io.outboxcdc.router.OutboxConnector in Kafka Connect."
                        + " Change the class, or use dead-letter or fail."));
    }

    /**
     * The dead letter that this record has already become, if any. Connect applies the router again after a failed send, and a
     * record that already blocks its aggregate's later events must remain a dead letter.
     */
    public Optional<Verdict.DeadLetter> earlierVerdict(ConnectRecord<?> record) {
        return Optional.empty();
    }

    /**
     * Records a letter, and returns whether it may be sent now.
     *
     * @param complete whether the letter has every column
     */
    public boolean recordLetter(ConnectRecord<?> record, Verdict.DeadLetter letter, boolean complete) {
        StockTaskLink.keep(record, letter, complete);
        return true;
    }
}
