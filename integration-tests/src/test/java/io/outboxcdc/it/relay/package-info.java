/** The polling relay. */
@NullMarked
package io.outboxcdc.it.relay;

import org.jspecify.annotations.NullMarked;
