/** Benchmarks whole pipelines side by side on one local stack. The method is in docs/reference/performance.md. */
@NullMarked
package io.outboxcdc.demo.bench.pipeline;

import org.jspecify.annotations.NullMarked;
