/** The installation scripts, the names of what they create, and a runner. Depends on no other module. */
@NullMarked
package io.outboxcdc.sql;

import org.jspecify.annotations.NullMarked;
