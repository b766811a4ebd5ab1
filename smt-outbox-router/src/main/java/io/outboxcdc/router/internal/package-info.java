/** The implementation of the plugin, one subpackage per job. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal;

import org.jspecify.annotations.NullMarked;
