/** Recovery from a lost slot, by command and unattended. */
@NullMarked
package io.outboxcdc.it.recovery;

import org.jspecify.annotations.NullMarked;
