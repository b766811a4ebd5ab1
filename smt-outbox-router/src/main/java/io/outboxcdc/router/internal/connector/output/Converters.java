package io.outboxcdc.router.internal.connector.output;

import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;

/** A task's configured converters. */
public record Converters(Converter key, Converter value, HeaderConverter header) {}
