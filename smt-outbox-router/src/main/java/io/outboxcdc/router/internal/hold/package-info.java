/** Keeps what a dead letter needs in PostgreSQL: its row, and the events that wait for it. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.hold;

import org.jspecify.annotations.NullMarked;
