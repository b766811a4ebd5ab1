/** Kafka consumers that join no group. */
@NullMarked
package io.outboxcdc.admin.internal.kafka;

import org.jspecify.annotations.NullMarked;
