/** The {@code consume} command. */
@NullMarked
package io.outboxcdc.demo.consume;

import org.jspecify.annotations.NullMarked;
