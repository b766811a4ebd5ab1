@NullMarked
package io.outboxcdc.admin.internal.read;

import org.jspecify.annotations.NullMarked;
