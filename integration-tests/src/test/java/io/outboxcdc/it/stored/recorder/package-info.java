/** Records the fixtures of a release. Maintainers run it once for each. */
@NullMarked
package io.outboxcdc.it.stored.recorder;

import org.jspecify.annotations.NullMarked;
