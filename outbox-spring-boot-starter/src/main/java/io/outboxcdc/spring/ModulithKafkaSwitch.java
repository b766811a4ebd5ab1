package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/** Turns off the externalizer of {@code spring-modulith-events-kafka}, and keeps the JSON configuration that listeners rely on. */
final class ModulithKafkaSwitch implements AutoConfigurationImportFilter, EnvironmentAware {
    static final String PROPERTY = "outbox.modulith.replace-kafka";
    static final String MANUAL = " See docs/how-to/use-spring-boot.md#spring-modulith.";

    private static final String EXTERNALIZER =
            "org.springframework.modulith.events.kafka.KafkaEventExternalizerConfiguration";

    private boolean on;

    static boolean isOn(Environment environment) {
        return Binder.get(environment).bind(PROPERTY, Boolean.class).orElseGet(() -> false);
    }

    @Override
    public void setEnvironment(Environment environment) {
        on = isOn(environment);
    }

    @Override
    public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] included = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            included[i] = !on || !EXTERNALIZER.equals(classes[i]);
        }
        return included;
    }
}
