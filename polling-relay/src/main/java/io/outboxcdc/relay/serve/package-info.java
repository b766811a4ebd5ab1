/** The relay's metrics and HTTP endpoints. */
@NullMarked
package io.outboxcdc.relay.serve;

import org.jspecify.annotations.NullMarked;
