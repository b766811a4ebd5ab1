/** The code that runs in a broker's process, with Kafka on its class path. */
@NullMarked
package io.outboxcdc.broker;

import org.jspecify.annotations.NullMarked;
