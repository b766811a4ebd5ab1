/** The archives, jars and bills of materials that the build produces. */
@NullMarked
package io.outboxcdc.it.packaging;

import org.jspecify.annotations.NullMarked;
