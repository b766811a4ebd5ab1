package io.outboxcdc.boot;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Runs a test once in each mode of a listener, and passes it the property that selects the mode. */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@ValueSource(strings = {"outbox.inbox.workers=0", "outbox.inbox.workers=16"})
@interface WithAndWithoutWorkers {}
