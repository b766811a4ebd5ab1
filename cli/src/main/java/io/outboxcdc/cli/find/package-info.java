/** The {@code find} command. */
@NullMarked
package io.outboxcdc.cli.find;

import org.jspecify.annotations.NullMarked;
