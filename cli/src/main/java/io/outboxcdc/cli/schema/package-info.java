/** The {@code schema} command. */
@NullMarked
package io.outboxcdc.cli.schema;

import org.jspecify.annotations.NullMarked;
