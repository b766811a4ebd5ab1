package io.outboxcdc.monitor;

import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class AuditLogTest {
    private final List<Level> levels = new ArrayList<>();
    private final AuditLog log = new AuditLog("shop/outbox", (level, message) -> levels.add(level));

    @Test
    void waitingForTheConnectorAtAFirstStartIsNoWarning() {
        log.lacksConnector("connection refused", Duration.ZERO);
        log.lacksConnector("not deployed", Duration.ofMinutes(2));
        log.succeeded();

        assertThat(levels).containsExactly(Level.INFO);
    }

    @Test
    void aConnectorThatNeverComesIsOneWarning() {
        log.lacksConnector("not deployed", Duration.ZERO);
        log.lacksConnector("not deployed", AuditLog.STARTUP.plusSeconds(1));
        log.lacksConnector("not deployed", AuditLog.STARTUP.plusSeconds(2));

        assertThat(levels).containsExactly(Level.INFO, Level.WARN);
    }

    @Test
    void aConnectorThatDisappearsWarnsAtOnce() {
        log.succeeded();
        log.lacksConnector("not deployed", Duration.ofSeconds(5));

        assertThat(levels).containsExactly(Level.WARN);
    }

    @Test
    void anyOtherFailureWarnsAtOnceAndItsEndIsLogged() {
        log.failed("permission denied");
        log.succeeded();
        log.succeeded();

        assertThat(levels).containsExactly(Level.WARN, Level.INFO);
    }
}
