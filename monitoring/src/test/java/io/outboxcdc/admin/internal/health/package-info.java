@NullMarked
package io.outboxcdc.admin.internal.health;

import org.jspecify.annotations.NullMarked;
