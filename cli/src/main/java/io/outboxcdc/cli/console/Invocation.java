package io.outboxcdc.cli.console;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.CommandSpec;

import java.lang.reflect.Constructor;
import java.util.Map;
import java.util.Objects;

/** The environment and the interruption of one run. Also creates the commands, which may take the interruption in their constructor. */
public final class Invocation implements IFactory {
    private final Map<String, String> environment;
    private final Interruption interruption;

    public Invocation(Map<String, String> environment, Interruption interruption) {
        this.environment = Map.copyOf(environment);
        this.interruption = interruption;
    }

    /** The environment of the run that {@code command} belongs to. Commands never call {@link System#getenv}. */
    public static Map<String, String> environment(@Nullable CommandSpec command) {
        return ((Invocation) Objects.requireNonNull(command).commandLine().getFactory()).environment;
    }

    @Override
    public <K> K create(Class<K> type) throws Exception {
        try {
            Constructor<K> constructor = type.getDeclaredConstructor(Interruption.class);
            constructor.setAccessible(true);
            return constructor.newInstance(interruption);
        } catch (NoSuchMethodException e) {
            return CommandLine.defaultFactory().create(type);
        }
    }
}
