/** Checks that only read the manual and the files that it quotes. They start no server. */
@NullMarked
package io.outboxcdc.it.documentation;

import org.jspecify.annotations.NullMarked;
