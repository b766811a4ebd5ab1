/** What runs inside a broker's process. Its jar lies beside Kafka's. */
@NullMarked
package io.outboxcdc.broker;

import org.jspecify.annotations.NullMarked;
