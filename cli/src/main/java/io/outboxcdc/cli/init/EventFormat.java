package io.outboxcdc.cli.init;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.util.Arrays;

/** What consumers receive. */
enum EventFormat {
    JSON,
    BYTES,
    CLOUDEVENTS;

    static final class Converter implements ITypeConverter<EventFormat> {
        @Override
        public EventFormat convert(String text) {
            return Arrays.stream(values())
                    .filter(format -> format.name().equalsIgnoreCase(text))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException("expected json, bytes or cloudevents"));
        }
    }
}
