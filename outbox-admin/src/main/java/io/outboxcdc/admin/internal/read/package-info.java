/**
 * Reads PostgreSQL, Kafka Connect and Kafka. Each source has one object that owns its connection; an answer, or the reason
 * why there is none, comes back as a {@link io.outboxcdc.admin.internal.state.Reading}.
 */
@NullMarked
package io.outboxcdc.admin.internal.read;

import org.jspecify.annotations.NullMarked;
