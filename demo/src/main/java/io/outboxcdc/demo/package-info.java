/** The commands of {@code outboxctl} that start a local pipeline: demo, up, consume and bench. */
@NullMarked
package io.outboxcdc.demo;

import org.jspecify.annotations.NullMarked;
