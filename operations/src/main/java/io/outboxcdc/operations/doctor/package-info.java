/** Diagnoses a deployed pipeline with whichever of its sources respond. */
@NullMarked
package io.outboxcdc.operations.doctor;

import org.jspecify.annotations.NullMarked;
