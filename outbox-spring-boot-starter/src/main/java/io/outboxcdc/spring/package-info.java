/** Spring Boot auto-configuration over {@code outbox-client}. Uses only APIs that Boot 3.5 and 4 share. */
@NullMarked
package io.outboxcdc.spring;

import org.jspecify.annotations.NullMarked;
