/** The commands that list, pause, stop, resume and restart connectors. */
@NullMarked
package io.outboxcdc.cli.connector;

import org.jspecify.annotations.NullMarked;
