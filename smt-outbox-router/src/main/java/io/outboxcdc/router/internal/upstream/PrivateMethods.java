package io.outboxcdc.router.internal.upstream;

import org.apache.kafka.common.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The methods and constructors that are not accessible. */
public final class PrivateMethods {

    private static final Logger LOG = LoggerFactory.getLogger(PrivateMethods.class);

    private PrivateMethods() {}

    /** Commits an exactly-once task's open transaction, as Connect does before a pause. */
    public static Method commitTransaction(Class<?> workerTask) throws NoSuchMethodException {
        Method commit = workerTask.getDeclaredMethod("commitTransaction");
        commit.setAccessible(true);
        return commit;
    }

    /** Stores the offsets of an at-least-once task's acknowledged records. Empty if this runtime has no such method. */
    public static Optional<Runnable> commitOffsets(Object workerTask) {
        return Stream.of(workerTask.getClass().getMethods())
                .filter(method -> method.getName().equals("commitOffsets") && method.getParameterCount() == 0)
                .filter(Method::trySetAccessible)
                .findFirst()
                .map(commit -> () -> {
                    try {
                        commit.invoke(workerTask);
                    } catch (ReflectiveOperationException e) {
                        LOG.warn("Cannot store the offsets now. The worker's next commit tries again.", e);
                    }
                });
    }

    /** Makes Debezium's JDBC offset store read its table again. */
    public static void reloadOffsets(Object store) throws ReflectiveOperationException {
        Method load = store.getClass().getDeclaredMethod("load");
        load.setAccessible(true);
        load.invoke(store);
    }

    /** Wraps a transform in Connect's stage class. The constructor without a predicate has other parameters in each version. */
    public static Object newStage(Class<?> stageType, Object transform, Object worker)
            throws ReflectiveOperationException {
        Constructor<?> constructor = Stream.of(stageType.getDeclaredConstructors())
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
                        case "Function" -> call(call(worker, "getPlugins"), "safeLoaderSwapper");
                        case "String" -> "outbox";
                        default -> throw new NoSuchMethodException(constructor.toString());
                    });
        }
        constructor.setAccessible(true);
        return constructor.newInstance(arguments.toArray());
    }

    /** Calls a public getter of a class that the plugin is not compiled against. */
    public static Object call(Object owner, String getter) throws ReflectiveOperationException {
        return owner.getClass().getMethod(getter).invoke(owner);
    }
}
