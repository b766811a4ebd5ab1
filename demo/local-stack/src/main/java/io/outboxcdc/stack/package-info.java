/**
 * Starts and stops PostgreSQL, a Kafka broker and a Kafka Connect worker as child processes of this JVM, without
 * Docker. The worker loads the connector and the router from its plugin path, never from its class path.
 */
@NullMarked
package io.outboxcdc.stack;

import org.jspecify.annotations.NullMarked;
