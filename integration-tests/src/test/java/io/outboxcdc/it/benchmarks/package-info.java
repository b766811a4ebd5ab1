/** Benchmarks that need a whole pipeline, and the test of the benchmark command. */
@NullMarked
package io.outboxcdc.it.benchmarks;

import org.jspecify.annotations.NullMarked;
