/** Starts the local pipeline and its monitor for {@code demo} and {@code up}. */
@NullMarked
package io.outboxcdc.demo.local;

import org.jspecify.annotations.NullMarked;
