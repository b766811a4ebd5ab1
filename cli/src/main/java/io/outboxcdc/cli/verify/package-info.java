/** The {@code verify} command, which compares the rows of a running pipeline with its records. */
@NullMarked
package io.outboxcdc.cli.verify;

import org.jspecify.annotations.NullMarked;
