/** Recognizes a valid address of another environment's Kafka, Connect or database. */
@NullMarked
package io.outboxcdc.admin.internal.identity;

import org.jspecify.annotations.NullMarked;
