/** The images and the Compose file. */
@NullMarked
package io.outboxcdc.it.containers;

import org.jspecify.annotations.NullMarked;
