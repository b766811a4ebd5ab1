/** The driver of {@code .ci/rest}, which runs the tests that CI omits and records their results. */
@NullMarked
package io.outboxcdc.evidence.rest;

import org.jspecify.annotations.NullMarked;
