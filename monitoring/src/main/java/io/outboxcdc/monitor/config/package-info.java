/** Declares the monitor's options, and reads and validates its configuration file. */
@NullMarked
package io.outboxcdc.monitor.config;

import org.jspecify.annotations.NullMarked;
