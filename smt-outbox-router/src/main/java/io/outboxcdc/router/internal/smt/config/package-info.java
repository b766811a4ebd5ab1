/** SMT: the router's options and their parsed values. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.smt.config;

import org.jspecify.annotations.NullMarked;
