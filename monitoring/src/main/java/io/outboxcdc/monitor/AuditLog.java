package io.outboxcdc.monitor;

import org.slf4j.event.Level;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Logs when the audit of one pipeline stops or resumes, and each new reason once. */
final class AuditLog {

    /** On a first start, the monitor is usually up before Kafka Connect and the connector. Their absence has its own alerts. */
    static final Duration STARTUP = Duration.ofMinutes(10);

    private final String pipeline;
    private final BiConsumer<Level, String> log;
    private boolean starting = true;
    private boolean waiting;
    private volatile String reported = "";

    AuditLog(String pipeline, BiConsumer<Level, String> log) {
        this.pipeline = pipeline;
        this.log = log;
    }

    /** Why the audit does not run. Any thread may ask. */
    Optional<String> obstacle() {
        return Optional.of(reported)
                .filter(reason -> !reason.isEmpty())
                .map(reason -> "Cannot audit " + pipeline + ": " + reason);
    }

    void succeeded() {
        if (!reported.isEmpty()) {
            log.accept(Level.INFO, "The audit of " + pipeline + " has resumed.");
        }
        starting = false;
        reported = "";
    }

    void failed(String reason) {
        if (!reason.equals(reported)) {
            log.accept(Level.WARN, "Cannot audit " + pipeline + ": " + reason);
        }
        starting = false;
        reported = reason;
    }

    void lacksConnector(String reason, Duration uptime) {
        if (!starting || uptime.compareTo(STARTUP) > 0) {
            failed(reason);
        } else if (!waiting) {
            waiting = true;
            log.accept(Level.INFO, "The audit of " + pipeline + " starts once Kafka Connect has its connector.");
        }
    }
}
