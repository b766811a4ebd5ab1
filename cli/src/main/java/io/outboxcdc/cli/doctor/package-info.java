/** {@code outboxctl doctor}: the shared checks, applied to a deployed pipeline. */
@NullMarked
package io.outboxcdc.cli.doctor;

import org.jspecify.annotations.NullMarked;
