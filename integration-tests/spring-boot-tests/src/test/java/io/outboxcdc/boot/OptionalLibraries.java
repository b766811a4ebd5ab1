package io.outboxcdc.boot;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

import java.util.regex.Pattern;

/** Keeps R2DBC, Modulith, a second Jackson and a second tracer, which few tests need, from configuring every application. */
final class OptionalLibraries implements AutoConfigurationImportFilter, EnvironmentAware {

    static final String WITH_MODULITH = "test.modulith=true";

    static final String WITH_MODULITH_KAFKA = "test.modulith=kafka";

    static final String WITH_JACKSON2 = "test.jackson2=true";

    /** Replaces Brave. */
    static final String WITH_OPENTELEMETRY = "test.opentelemetry=true";

    private Pattern excluded;

    @Override
    public void setEnvironment(Environment environment) {
        String modulith = switch (environment.getProperty("test.modulith", "")) {
            case "" -> "|modulith";
            case "kafka" -> "";
            default -> "|modulith.events.kafka";
        };
        excluded = Pattern.compile("r2dbc|otlp" + modulith
                + (environment.containsProperty("test.jackson2") ? "" : "|boot.jackson2")
                + (environment.containsProperty("test.opentelemetry") ? "|Brave" : "|OpenTelemetry"));
    }

    @Override
    public boolean[] match(String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] included = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            included[i] = classes[i] == null || !excluded.matcher(classes[i]).find();
        }
        return included;
    }
}
