/** The {@code bench} command. */
@NullMarked
package io.outboxcdc.devcli.bench;

import org.jspecify.annotations.NullMarked;
