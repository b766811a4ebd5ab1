package io.outboxcdc.boot;

import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.support.TaskUtils;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Spring must not drop a raised event, or hide that it could not be written. */
@Tag("full")
class RaisedEventsIT {

    private final String url = Postgres.newDatabase();

    static class SwallowingMulticaster {
        @Bean
        static SimpleApplicationEventMulticaster applicationEventMulticaster() {
            var multicaster = new SimpleApplicationEventMulticaster();
            multicaster.setErrorHandler(TaskUtils.LOG_AND_SUPPRESS_ERROR_HANDLER);
            return multicaster;
        }
    }

    record Farewell(ApplicationEventPublisher events, TransactionTemplate transaction, OutboxPublisher outbox)
            implements DisposableBean {
        @Override
        public void destroy() {
            transaction.executeWithoutResult(status -> events.publishEvent(new Account.Renamed(1, "bye")));
        }
    }

    @Test
    void aSwallowedFailurePreventsTheCommit() {
        try (var context = start(SwallowingMulticaster.class)) {
            assertThatThrownBy(() -> context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
                        context.getBean(JdbcTemplate.class).update("INSERT INTO parcel VALUES ('a')");
                        context.publishEvent(new TypedPublisherIT.Keyless());
                    }))
                    .hasMessageContaining("Keyless");
        }

        assertThat(Postgres.jdbc(url).queryForList("TABLE parcel")).isEmpty();
    }

    @Test
    void anEventRaisedDuringShutdownIsWritten() {
        try (var context = start(Farewell.class)) {
            context.getBean(TransactionTemplate.class)
                    .executeWithoutResult(status -> context.publishEvent(new Account.Renamed(1, "hello")));
        }

        assertThat(Postgres.jdbc(url)
                        .queryForList("SELECT payload ->> 'name' FROM outbox ORDER BY created_at", String.class))
                .containsExactly("hello", "bye");
    }

    private ConfigurableApplicationContext start(Class<?> source) {
        return Application.on(url, Application.WITHOUT_JPA, "outbox.sql.init=without-slot")
                .sources(source)
                .run();
    }
}
