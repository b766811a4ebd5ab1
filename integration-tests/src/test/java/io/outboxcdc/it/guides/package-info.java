/** The commands of the README, the guides and the examples, run as they are written. */
@NullMarked
package io.outboxcdc.it.guides;

import org.jspecify.annotations.NullMarked;
