/** What the audit has verified, for the commands that start from there. It must load without Debezium and Connect. */
@NullMarked
package io.outboxcdc.delivery.checkpoint;

import org.jspecify.annotations.NullMarked;
