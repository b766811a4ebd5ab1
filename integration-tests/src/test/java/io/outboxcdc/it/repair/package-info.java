/** Replays and redrives, and seeded sequences of repairs and routine operations. */
@NullMarked
package io.outboxcdc.it.repair;

import org.jspecify.annotations.NullMarked;
