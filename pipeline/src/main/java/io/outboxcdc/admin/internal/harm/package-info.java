/** What a slot can cost its server besides disk space: delayed commits, and rows that VACUUM must keep. */
@NullMarked
package io.outboxcdc.admin.internal.harm;

import org.jspecify.annotations.NullMarked;
