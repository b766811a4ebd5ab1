/** The {@code up} command. */
@NullMarked
package io.outboxcdc.demo.up;

import org.jspecify.annotations.NullMarked;
