package io.outboxcdc.router.internal.delivery;

import io.outboxcdc.router.internal.PrivateFields;
import io.outboxcdc.router.internal.output.Converters;
import io.outboxcdc.router.internal.output.GuardedChain;
import io.outboxcdc.router.internal.output.Stage;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import static io.outboxcdc.router.internal.PrivateFields.read;

/** Puts a {@link GuardedChain} in the place of a task's transforms and converters. From 4.1, Connect wraps each in a {@code Plugin}. */
final class ChainInstaller {

    private static final String ROUTER = "io.outboxcdc.router.OutboxRouter";
    private static final Set<String> ACCEPT_EVERYTHING = Set.of(
            "io.outboxcdc.router.OutboxConverter",
            "org.apache.kafka.connect.storage.StringConverter",
            "org.apache.kafka.connect.storage.SimpleHeaderConverter");

    /** The field that holds a plugin, and the plugin that Connect put there. */
    private record Slot(Object owner, Field field, Object plugin) {

        static Slot of(Object owner, String name) throws ReflectiveOperationException {
            try {
                return new Slot(owner, PrivateFields.field(owner, name), read(owner, name));
            } catch (NoSuchFieldException wrapped) {
                return of(read(owner, name + "Plugin"), "instance");
            }
        }

        void passBytes(Class<?> type) throws IllegalAccessException {
            field.set(owner, delegate(type, plugin, "fromConnect", bytes -> bytes));
        }
    }

    private interface Call {
        @Nullable
        Object with(Object lastArgument);
    }

    private ChainInstaller() {}

    /**
     * Installs the chain and returns it. Empty if nothing after the router can reject a record. Throws if Connect's private
     * members are not as expected.
     */
    static Optional<GuardedChain> install(
            WorkerTaskAccess worker,
            String transforms,
            DisabledSafeguards disabled,
            BiFunction<List<Stage>, Converters, GuardedChain> chains)
            throws ReflectiveOperationException {
        Object connectChain = read(worker.workerTask(), "transformationChain");
        List<?> all = (List<?>) read(connectChain, "transformationStages");
        String[] aliases = transforms.split(",", -1);
        List<Object> kept = new ArrayList<>();
        List<Stage> stages = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Stage stage = stage(
                    all.get(i),
                    aliases.length == all.size() ? "transforms." + aliases[i].strip() : "transform " + (i + 1),
                    disabled);
            if (stages.isEmpty() && !stage.router()) {
                kept.add(all.get(i));
            } else {
                stages.add(stage);
            }
        }
        Slot key = Slot.of(worker.workerTask(), "keyConverter");
        Slot value = Slot.of(worker.workerTask(), "valueConverter");
        Slot header = Slot.of(worker.workerTask(), "headerConverter");
        boolean infallible = stages.stream().allMatch(Stage::router)
                && Stream.of(key, value, header)
                        .allMatch(slot -> ACCEPT_EVERYTHING.contains(
                                slot.plugin.getClass().getName()));
        if (stages.isEmpty() || infallible) {
            return Optional.empty();
        }
        Converters converters =
                new Converters((Converter) key.plugin, (Converter) value.plugin, (HeaderConverter) header.plugin);
        GuardedChain chain = chains.apply(stages, converters);
        kept.add(stageLike(
                all.get(0),
                delegate(Transformation.class, chain, "apply", record -> chain.apply((SourceRecord) record))));
        // Replace the converters before the transforms. If only this step succeeds, the task fails instead of
        // converting a record twice.
        key.passBytes(Converter.class);
        value.passBytes(Converter.class);
        header.passBytes(HeaderConverter.class);
        PrivateFields.field(connectChain, "transformationStages").set(connectChain, kept);
        return Optional.of(chain);
    }

    private static Stage stage(Object stage, String name, DisabledSafeguards disabled)
            throws ReflectiveOperationException {
        Class<?> type = Slot.of(stage, "transformation").plugin.getClass();
        Method apply = stage.getClass().getMethod("apply", ConnectRecord.class);
        // A router from another copy of the plugin cannot see this chain.
        boolean router =
                type.getName().equals(ROUTER) && Objects.equals(type.getClassLoader(), Stage.class.getClassLoader());
        if (!router && type.getName().equals(ROUTER)) {
            disabled.add(Safeguard.OUTPUT_GUARD, name + " is from another copy of the plugin");
        }
        return new Stage(name, router, record -> apply(apply, stage, record), (AutoCloseable) stage);
    }

    private static @Nullable SourceRecord apply(Method apply, Object stage, SourceRecord record) {
        try {
            return (SourceRecord) apply.invoke(stage, record);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new ConnectException(e);
        }
    }

    /**
     * Wraps a transform in a stage of the same class as {@code model}. The constructor without a predicate has other parameters
     * in each version of Connect.
     */
    private static Object stageLike(Object model, Object transform) throws ReflectiveOperationException {
        Constructor<?> constructor = Stream.of(model.getClass().getDeclaredConstructors())
                .min(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow();
        List<Object> arguments = new ArrayList<>();
        for (Class<?> type : constructor.getParameterTypes()) {
            arguments.add(
                    switch (type.getSimpleName()) {
                        case "Transformation" -> transform;
                        case "Plugin" ->
                            type.getMethod("wrapInstance", Object.class, Metrics.class, String.class)
                                    .invoke(null, transform, null, "transforms");
                        case "Function" -> read(model, "pluginLoaderSwapper");
                        case "String" -> "outbox";
                        default -> throw new NoSuchMethodException(constructor.toString());
                    });
        }
        constructor.setAccessible(true);
        return constructor.newInstance(arguments.toArray());
    }

    /**
     * Wraps {@code target}, and redirects the methods that start with {@code methodPrefix} to {@code call}. It is a dynamic
     * proxy, because a worker's plugin scan would mistake a class for a plugin.
     */
    private static Object delegate(Class<?> type, Object target, String methodPrefix, Call call) {
        return Proxy.newProxyInstance(
                ChainInstaller.class.getClassLoader(),
                new Class<?>[] {type, AutoCloseable.class},
                (proxy, method, arguments) -> {
                    if (method.getName().startsWith(methodPrefix)) {
                        return call.with(arguments[arguments.length - 1]);
                    }
                    if (method.getName().equals("close")) {
                        if (target instanceof AutoCloseable resource) {
                            resource.close();
                        }
                        return null;
                    }
                    return method.invoke(target, arguments);
                });
    }
}
