package io.outboxcdc.spring.test;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Installs outbox and inbox without a slot, keeps Kafka listeners stopped, and provides {@link OutboxEvents}. Use it
 * with {@code @SpringBootTest} or a test slice, to which it adds Spring Boot's Jackson mapper.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ImportAutoConfiguration
@Import(OutboxEvents.class)
@TestPropertySource(properties = {"outbox.sql.init=without-slot", "spring.kafka.listener.auto-startup=false"})
public @interface AutoConfigureOutbox {}
