/** Options that several commands share. */
@NullMarked
package io.outboxcdc.cli.arguments;

import org.jspecify.annotations.NullMarked;
