/** Which module and package may use which. */
@NullMarked
package io.outboxcdc.it.architecture;

import org.jspecify.annotations.NullMarked;
