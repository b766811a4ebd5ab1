/** Declares the relay's options, and reads and validates its configuration file. */
@NullMarked
package io.outboxcdc.relay.config;

import org.jspecify.annotations.NullMarked;
