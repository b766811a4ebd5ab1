/** Reads a connector's configuration from JSON, YAML or a properties file. */
@NullMarked
package io.outboxcdc.pipeline.connect.file;

import org.jspecify.annotations.NullMarked;
