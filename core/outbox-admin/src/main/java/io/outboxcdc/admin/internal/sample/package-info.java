/** Samples all sources, and keeps their history. */
@NullMarked
package io.outboxcdc.admin.internal.sample;

import org.jspecify.annotations.NullMarked;
