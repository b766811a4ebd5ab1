/** The {@code deploy} command. */
@NullMarked
package io.outboxcdc.cli.deploy;

import org.jspecify.annotations.NullMarked;
