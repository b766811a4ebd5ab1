/** A connector's stored offset, and how it relates to the slot and the server. */
@NullMarked
package io.outboxcdc.pipeline.connect.offset;

import org.jspecify.annotations.NullMarked;
