/** The Kafka Connect REST API, and what its task traces mean. */
@NullMarked
package io.outboxcdc.admin.connect;

import org.jspecify.annotations.NullMarked;
