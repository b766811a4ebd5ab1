/** What every command shares: its environment, interruption and errors. */
@NullMarked
package io.outboxcdc.cli.console;

import org.jspecify.annotations.NullMarked;
