/** Data that each release has stored opens whole. Tests that need a package's own types are in that package. */
@NullMarked
package io.outboxcdc.it.stored;

import org.jspecify.annotations.NullMarked;
