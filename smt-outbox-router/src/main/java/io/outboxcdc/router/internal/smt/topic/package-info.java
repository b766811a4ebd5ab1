/** SMT: maps aggregate types to topics that Kafka accepts. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.smt.topic;

import org.jspecify.annotations.NullMarked;
