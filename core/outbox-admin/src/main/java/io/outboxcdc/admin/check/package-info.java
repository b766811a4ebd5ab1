/** Pure checks from a pipeline and its facts to findings. Start at {@link io.outboxcdc.admin.check.Checks}. */
@NullMarked
package io.outboxcdc.admin.check;

import org.jspecify.annotations.NullMarked;
