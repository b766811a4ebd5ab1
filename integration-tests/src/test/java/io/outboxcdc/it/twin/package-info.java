/** The README's connector under disturbances that stock Debezium survives, on each supported version. */
@NullMarked
package io.outboxcdc.it.twin;

import org.jspecify.annotations.NullMarked;
