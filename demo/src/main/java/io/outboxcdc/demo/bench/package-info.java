/** The {@code bench} command. */
@NullMarked
package io.outboxcdc.demo.bench;

import org.jspecify.annotations.NullMarked;
