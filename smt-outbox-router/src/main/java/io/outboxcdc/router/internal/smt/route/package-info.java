/** SMT: turns an outbox row into an event or a dead letter. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.smt.route;

import org.jspecify.annotations.NullMarked;
