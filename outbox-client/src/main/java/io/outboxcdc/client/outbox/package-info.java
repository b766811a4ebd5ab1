/**
 * Writes events in the business transaction. Needs only the JDK and java-uuid-generator, and uses Jackson and the
 * OpenTelemetry API if they are on the class path.
 */
@NullMarked
package io.outboxcdc.client.outbox;

import org.jspecify.annotations.NullMarked;
