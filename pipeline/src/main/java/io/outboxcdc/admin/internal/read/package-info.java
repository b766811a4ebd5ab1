/** Readers of Kafka Connect, consumer groups and the pipeline's own tables. */
@NullMarked
package io.outboxcdc.admin.internal.read;

import org.jspecify.annotations.NullMarked;
