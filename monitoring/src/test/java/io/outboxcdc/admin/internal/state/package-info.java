@NullMarked
package io.outboxcdc.admin.internal.state;

import org.jspecify.annotations.NullMarked;
