@NullMarked
package io.outboxcdc.admin.internal.sample;

import org.jspecify.annotations.NullMarked;
