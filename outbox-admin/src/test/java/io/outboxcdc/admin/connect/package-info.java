@NullMarked
package io.outboxcdc.admin.connect;

import org.jspecify.annotations.NullMarked;
