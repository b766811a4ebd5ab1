/** What a failed or hanging test leaves for its diagnosis. It depends only on the JUnit Platform. */
@NullMarked
package io.outboxcdc.evidence;

import org.jspecify.annotations.NullMarked;
