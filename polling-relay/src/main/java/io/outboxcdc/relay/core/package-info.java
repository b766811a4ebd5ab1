/** The relay's value types and calculations. This package depends only on the JDK. */
@NullMarked
package io.outboxcdc.relay.core;

import org.jspecify.annotations.NullMarked;
