/** Pure checks from a pipeline and its facts to findings. Start at {@link io.outboxcdc.pipeline.check.Checks}. */
@NullMarked
package io.outboxcdc.pipeline.check;

import org.jspecify.annotations.NullMarked;
