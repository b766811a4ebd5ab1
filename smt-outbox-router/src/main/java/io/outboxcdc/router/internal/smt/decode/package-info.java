/** SMT: reads Debezium's change records and logical messages as outbox rows. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.smt.decode;

import org.jspecify.annotations.NullMarked;
