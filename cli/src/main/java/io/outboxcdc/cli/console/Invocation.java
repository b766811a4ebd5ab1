package io.outboxcdc.cli.console;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.CommandSpec;

import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** The environment and the interruption of one run. Also creates the commands, which may take the interruption in their constructor. */
public final class Invocation implements IFactory {
    private final Map<String, String> environment;
    private final Interruption interruption;
    private @Nullable Map<String, String> configuration;

    public Invocation(Map<String, String> environment, Interruption interruption) {
        this.environment = Map.copyOf(environment);
        this.interruption = interruption;
    }

    /** The environment of the run that {@code command} belongs to. Commands never call {@link System#getenv}. */
    public static Map<String, String> environment(@Nullable CommandSpec command) {
        return of(command).environment;
    }

    /** The entries of the configuration file. It is read once per run, because it may be a pipe. */
    public static Map<String, String> configuration(
            @Nullable CommandSpec command, Supplier<Map<String, String>> reader) {
        Invocation run = of(command);
        if (run.configuration == null) {
            run.configuration = reader.get();
        }
        return run.configuration;
    }

    private static Invocation of(@Nullable CommandSpec command) {
        return (Invocation) Objects.requireNonNull(command).commandLine().getFactory();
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

    /** The project's folder, which contains {@code sql/} and the built artifacts. */
    public static Path home() {
        return Optional.ofNullable(System.getProperty("outbox.home"))
                .map(Path::of)
                .orElseThrow(() -> new CommandFailure(
                        "the system property outbox.home, the project's folder, is not set. Start with ./outboxctl."));
    }
}
