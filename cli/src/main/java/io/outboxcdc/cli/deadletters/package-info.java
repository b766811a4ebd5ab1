/** The {@code deadletters} commands. Letters are staged in temporary tables, so memory does not grow with their number. */
@NullMarked
package io.outboxcdc.cli.deadletters;

import org.jspecify.annotations.NullMarked;
