/** Benchmarks whole pipelines side by side on one local stack. The method is in docs/reference/versions-and-figures.md#performance. */
@NullMarked
package io.outboxcdc.bench.pipeline;

import org.jspecify.annotations.NullMarked;
