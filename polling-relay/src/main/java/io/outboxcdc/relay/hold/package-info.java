/** Strict order: keeps the later events of an aggregate back until its dead letter is resolved. */
@NullMarked
package io.outboxcdc.relay.hold;

import org.jspecify.annotations.NullMarked;
