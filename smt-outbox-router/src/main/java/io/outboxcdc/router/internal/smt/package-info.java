/**
 * The routing core: {@code route.Router} takes a change record and returns a verdict. It does no I/O, never waits, and has no static
 * state. Its layers are {@code model}; {@code config}; {@code json}, {@code header} and {@code topic}; {@code decode}; {@code route};
 * and {@code validate}. Each depends only on earlier ones.
 */
@NullMarked
package io.outboxcdc.router.internal.smt;

import org.jspecify.annotations.NullMarked;
