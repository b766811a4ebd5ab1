/** What {@code outboxctl} and the monitor share: the pipeline model, its readers and its checks. Internal API. */
@NullMarked
package io.outboxcdc.admin;

import org.jspecify.annotations.NullMarked;
