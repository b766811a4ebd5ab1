/** Declares, validates and parses the router's options. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.config;

import org.jspecify.annotations.NullMarked;
