/** The one place where the SMT and a connector's task meet. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.link;

import org.jspecify.annotations.NullMarked;
