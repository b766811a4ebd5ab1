/** Pipelines with TLS, logins, ACLs and row-level security. */
@NullMarked
package io.outboxcdc.it.security;

import org.jspecify.annotations.NullMarked;
