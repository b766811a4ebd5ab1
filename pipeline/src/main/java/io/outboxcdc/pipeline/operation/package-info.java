/** How an operation on a pipeline refuses, and how it reports progress. */
@NullMarked
package io.outboxcdc.pipeline.operation;

import org.jspecify.annotations.NullMarked;
