@NullMarked
package io.outboxcdc.monitor.health;

import org.jspecify.annotations.NullMarked;
