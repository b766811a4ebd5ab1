package io.outboxcdc.client.inbox;

import io.outboxcdc.client.internal.MessageTrace;
import io.outboxcdc.client.internal.TracedMessage;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The traces of the messages that one transaction handles. Their spans end with the transaction and show its failure. The
 * last message's trace stays current until then, for the events that a framework's callbacks publish during the commit.
 */
final class TransactionTraces implements AutoCloseable {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");

    private final MessageHandler handler;
    private final List<MessageTrace> begun = new ArrayList<>();
    private final Deque<MessageTrace> current = new ArrayDeque<>();

    TransactionTraces(MessageHandler handler) {
        this.handler = handler;
    }

    void begin(InboxMessage message) {
        leaveCurrent();
        TracedMessage traced = new TracedMessage(message.id(), message.topic(), message.partition(), message::header);
        add(MessageTrace.begin(traced));
        if (handler instanceof MessageTrace.Source source) {
            add(source.begin(traced));
        }
    }

    /** Applies to all messages so far, because their effects are rolled back together. */
    void fail(Throwable failure) {
        begun.forEach(trace -> harmlessly(() -> trace.fail(failure)));
    }

    @Override
    public void close() {
        leaveCurrent();
        begun.forEach(trace -> harmlessly(trace::end));
    }

    private void add(MessageTrace trace) {
        begun.add(trace);
        current.push(trace);
    }

    /** Restores the trace that was current before the first message. The spans stay open. */
    void leaveCurrent() {
        while (!current.isEmpty()) {
            harmlessly(current.pop()::close);
        }
    }

    /** A tracer's failure must not change the outcome of a transaction. */
    private static void harmlessly(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    "A message's span may be incomplete, because the tracer threw "
                            + e.getClass().getName() + ".");
        }
    }
}
