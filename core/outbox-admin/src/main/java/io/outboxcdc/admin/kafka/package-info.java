/** Reads the broker and topic settings that affect a pipeline. */
@NullMarked
package io.outboxcdc.admin.kafka;

import org.jspecify.annotations.NullMarked;
