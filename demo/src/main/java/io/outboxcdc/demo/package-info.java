/** The commands of {@code outboxctl} that start a local pipeline: demo, up and consume. */
@NullMarked
package io.outboxcdc.demo;

import org.jspecify.annotations.NullMarked;
