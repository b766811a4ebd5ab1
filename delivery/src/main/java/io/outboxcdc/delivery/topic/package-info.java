/** What all commands that read event topics have in common. */
@NullMarked
package io.outboxcdc.delivery.topic;

import org.jspecify.annotations.NullMarked;
