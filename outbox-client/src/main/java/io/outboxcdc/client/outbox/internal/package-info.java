/** What the writer shares with the Spring Boot starter. Not for applications. */
@NullMarked
package io.outboxcdc.client.outbox.internal;

import org.jspecify.annotations.NullMarked;
