/** The {@code bench} command. */
@NullMarked
package io.outboxcdc.bench;

import org.jspecify.annotations.NullMarked;
