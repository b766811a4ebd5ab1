/** The {@code completion} command. */
@NullMarked
package io.outboxcdc.cli.completion;

import org.jspecify.annotations.NullMarked;
