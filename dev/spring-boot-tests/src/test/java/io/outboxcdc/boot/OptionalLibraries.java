package io.outboxcdc.boot;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

import java.util.regex.Pattern;

/** Keeps R2DBC and Modulith, which few tests need, from configuring every application. */
final class OptionalLibraries implements AutoConfigurationImportFilter, EnvironmentAware {

    static final String WITH_MODULITH = "test.modulith=true";

    static final String WITH_MODULITH_KAFKA = "test.modulith=kafka";

    private Pattern excluded = Pattern.compile("r2dbc|modulith");

    @Override
    public void setEnvironment(Environment environment) {
        if (environment.containsProperty("test.modulith")) {
            excluded = Pattern.compile(
                    "kafka".equals(environment.getProperty("test.modulith")) ? "r2dbc" : "r2dbc|modulith.events.kafka");
        }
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
