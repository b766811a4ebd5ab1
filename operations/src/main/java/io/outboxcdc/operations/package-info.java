/** Procedures on a pipeline. Each has a plan that changes nothing and returns a value, and an apply that reports progress. */
@NullMarked
package io.outboxcdc.operations;

import org.jspecify.annotations.NullMarked;
