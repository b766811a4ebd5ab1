package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.output.Converters;
import io.outboxcdc.router.internal.connector.output.GuardedChain;
import io.outboxcdc.router.internal.connector.output.Stage;
import io.outboxcdc.router.internal.smt.model.BinaryText;
import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.router.internal.upstream.PrivateMethods;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.storage.StringConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Puts a {@link GuardedChain} in the place of a task's transforms and converters. From 4.1, Connect wraps each in a {@code Plugin}. */
final class ChainInstaller {

    private static final String ROUTER = "io.outboxcdc.router.OutboxRouter";
    private static final Set<String> ACCEPT_EVERYTHING = Set.of(
            "io.outboxcdc.router.OutboxConverter",
            "org.apache.kafka.connect.storage.StringConverter",
            "org.apache.kafka.connect.storage.SimpleHeaderConverter");

    /** The field that holds a plugin, and the plugin that Connect put there. */
    private record Slot(Object owner, ConnectField field, Object plugin) {

        static Slot of(Object owner, ConnectField field) throws ReflectiveOperationException {
            Object value = field.of(owner);
            return value.getClass().getName().equals(ConnectField.PLUGIN_INSTANCE.owner())
                    ? of(value, ConnectField.PLUGIN_INSTANCE)
                    : new Slot(owner, field, value);
        }

        void passBytes(Class<?> type) throws ReflectiveOperationException {
            field.set(owner, delegate(type, plugin, "fromConnect", bytes -> bytes));
        }

        /** Without the chain, StringConverter would write a Java object's name for bytes. It ignores the topic and schema. */
        void formatBinaryHeaders() throws ReflectiveOperationException {
            if (plugin instanceof StringConverter strings && plugin.getClass() == StringConverter.class) {
                Call format = value -> strings.fromConnectData("", null, BinaryText.ofHeader(value));
                field.set(owner, delegate(HeaderConverter.class, plugin, "fromConnect", format));
            }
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
        List<Object> all = stagesOf(worker);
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
        Slot key = Slot.of(worker.workerTask(), ConnectField.KEY_CONVERTER);
        Slot value = Slot.of(worker.workerTask(), ConnectField.VALUE_CONVERTER);
        Slot header = Slot.of(worker.workerTask(), ConnectField.HEADER_CONVERTER);
        boolean infallible = stages.stream().allMatch(Stage::router)
                && Stream.of(key, value, header)
                        .allMatch(slot -> ACCEPT_EVERYTHING.contains(
                                slot.plugin.getClass().getName()));
        if (stages.isEmpty() || infallible) {
            header.formatBinaryHeaders();
            return Optional.empty();
        }
        Converters converters =
                new Converters((Converter) key.plugin, (Converter) value.plugin, (HeaderConverter) header.plugin);
        GuardedChain chain = chains.apply(stages, converters);
        kept.add(PrivateMethods.newStage(
                all.get(0).getClass(),
                delegate(Transformation.class, chain, "apply", record -> chain.apply((SourceRecord) record)),
                worker.worker()));
        // Replace the converters before the transforms. If only this step succeeds, the task fails instead of
        // converting a record twice.
        key.passBytes(Converter.class);
        value.passBytes(Converter.class);
        header.passBytes(HeaderConverter.class);
        all.clear();
        all.addAll(kept);
        return Optional.of(chain);
    }

    /** Tests each record after the last transform, and so before Connect would create its topic. Needs one transform. */
    static void addFilter(WorkerTaskAccess worker, Predicate<SourceRecord> filter) throws ReflectiveOperationException {
        List<Object> stages = stagesOf(worker);
        if (stages.isEmpty()) {
            return;
        }
        Call test = record -> filter.test((SourceRecord) record) ? record : null;
        stages.add(PrivateMethods.newStage(
                stages.get(0).getClass(), delegate(Transformation.class, filter, "apply", test), worker.worker()));
    }

    /** Connect's own list, which only the task's thread uses. */
    @SuppressWarnings("unchecked") // the plugin is not compiled against the stages' class
    private static List<Object> stagesOf(WorkerTaskAccess worker) throws ReflectiveOperationException {
        return (List<Object>)
                ConnectField.TRANSFORMATION_STAGES.of(ConnectField.TRANSFORMATION_CHAIN.of(worker.workerTask()));
    }

    private static Stage stage(Object stage, String name, DisabledSafeguards disabled)
            throws ReflectiveOperationException {
        Class<?> type = (Class<?>) PrivateMethods.call(stage, "transformClass");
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
