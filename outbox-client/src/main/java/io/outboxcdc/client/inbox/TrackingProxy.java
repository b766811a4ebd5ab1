package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetCommitCallback;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reports a Kafka consumer's polls, seeks, commits and assignments to an {@link OffsetTracker}. It is a dynamic proxy because the methods
 * of {@link Consumer} differ between the supported client versions.
 */
final class TrackingProxy implements InvocationHandler {

    interface Receiver {
        void receive(ConsumerRecord<byte[], byte[]> record) throws SQLException;

        /** Announces the records that the application is about to receive. */
        default void polled(ConsumerRecords<byte[], byte[]> records) {}
    }

    private final Consumer<byte[], byte[]> kafka;
    private final OffsetTracker tracker;
    private final AssignedPartitions partitions;
    private final GapGuard guard;

    private TrackingProxy(Consumer<byte[], byte[]> kafka, OffsetTracker tracker) {
        this.guard = tracker.guard();
        this.kafka = kafka;
        this.tracker = tracker;
        this.partitions = tracker.partitions();
    }

    @SuppressWarnings("unchecked") // The proxy has the record types of the consumer that it wraps.
    static Consumer<byte[], byte[]> of(Consumer<byte[], byte[]> kafka, OffsetTracker tracker) {
        return proxy(Consumer.class, new TrackingProxy(kafka, tracker));
    }

    @SuppressWarnings("unchecked") // receive declares the type of its argument.
    static ReceivingConsumer of(Consumer<byte[], byte[]> kafka, OffsetTracker tracker, Receiver receiver) {
        TrackingProxy tracking = new TrackingProxy(kafka, tracker);
        return proxy(ReceivingConsumer.class, (proxy, method, arguments) -> {
            if (method.getDeclaringClass() != ReceivingConsumer.class) {
                Object result = tracking.invoke(proxy, method, arguments);
                if (result instanceof ConsumerRecords<?, ?> records && !records.isEmpty()) {
                    receiver.polled((ConsumerRecords<byte[], byte[]>) records);
                }
                return result;
            }
            receiver.receive((ConsumerRecord<byte[], byte[]>) arguments[0]);
            return null;
        });
    }

    // The methods of Consumer declare the types of their arguments, and a proxy equals only itself.
    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
        List<@Nullable Object> arguments = new ArrayList<>(given == null ? List.of() : Arrays.asList(given));
        List<Class<?>> types = new ArrayList<>(List.of(method.getParameterTypes()));
        Object first = arguments.isEmpty() ? null : arguments.get(0);
        switch (method.getName()) {
            case "equals" -> {
                return proxy == first;
            }
            case "subscribe" -> {
                if (types.size() == 1) {
                    types.add(ConsumerRebalanceListener.class);
                    arguments.add(null);
                }
                arguments.set(1, listener(arguments.get(1)));
            }
            case "commitSync", "commitAsync" -> {
                // Calls the overload that takes offsets, which alone can carry metadata.
                if (!types.contains(Map.class)) {
                    types.add(0, Map.class);
                    arguments.add(0, partitions.positions(kafka.assignment()));
                }
                if (method.getName().equals("commitAsync") && types.size() == 1) {
                    types.add(OffsetCommitCallback.class);
                    arguments.add(null);
                }
                arguments.set(0, partitions.withCheckpoints((Map<TopicPartition, OffsetAndMetadata>)
                        Objects.requireNonNull(arguments.get(0))));
            }
            case "seek" -> {
                Object target = Objects.requireNonNull(arguments.get(1));
                long offset = target instanceof OffsetAndMetadata full ? full.offset() : (Long) target;
                TopicPartition partition = (TopicPartition) Objects.requireNonNull(first);
                partitions.progress(partition).ifPresent(progress -> progress.sought(offset));
                guard.sought(partition, offset);
            }
            case "seekToBeginning", "seekToEnd" -> {
                Collection<TopicPartition> moved = (Collection<TopicPartition>) Objects.requireNonNull(first);
                guard.forget(moved.isEmpty() ? kafka.assignment() : moved);
            }
            case "assign" -> {
                assign((Collection<TopicPartition>) Objects.requireNonNull(first));
                return null;
            }
            case "poll" -> {
                return poll(method, arguments.toArray());
            }
            case "position" -> guard.settle();
            default -> {}
        }
        Method overload = types.size() == method.getParameterCount()
                ? method
                : Consumer.class.getMethod(method.getName(), types.toArray(Class<?>[]::new));
        Object result = call(kafka, overload, arguments.toArray());
        if (Set.of("close", "unsubscribe").contains(method.getName())) {
            guard.forgetAll();
        }
        return result;
    }

    /** Partitions that were dropped since the last poll restart at their committed offsets. */
    private void assign(Collection<TopicPartition> wanted) {
        Set<TopicPartition> before = Set.copyOf(kafka.assignment());
        kafka.assign(wanted);
        List<TopicPartition> added =
                wanted.stream().filter(Predicate.not(before::contains)).toList();
        partitions.unload(added);
        guard.forget(before.stream().filter(Predicate.not(wanted::contains)).toList());
        guard.assigned(added);
    }

    /** Pauses the withheld partitions only during the poll, so that the application's own pauses are unaffected. */
    @SuppressWarnings("unchecked") // A poll returns the record types of its consumer.
    private ConsumerRecords<byte[], byte[]> poll(Method method, @Nullable Object[] arguments) throws Throwable {
        guard.settle();
        Partitions each = new Partitions(kafka, tracker.consumer());
        Set<TopicPartition> withheld = kafka.assignment().stream()
                .filter(partition ->
                        guard.isWithheld(partition) && !kafka.paused().contains(partition))
                .collect(Collectors.toSet());
        each.pause(withheld);
        Object records;
        try {
            records = call(kafka, method, arguments);
        } finally {
            each.resume(withheld);
        }
        return tracker.afterPoll((ConsumerRecords<byte[], byte[]>) Objects.requireNonNull(records));
    }

    /** A partition can be revoked and assigned again within one poll, which only a listener notices. */
    private ConsumerRebalanceListener listener(@Nullable Object application) {
        Optional<ConsumerRebalanceListener> next = Optional.ofNullable((ConsumerRebalanceListener) application);
        return new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
                partitions.unload(assigned);
                guard.assigned(assigned);
                try {
                    guard.settle();
                } finally {
                    next.ifPresent(listener -> listener.onPartitionsAssigned(assigned));
                }
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
                next.ifPresent(listener -> listener.onPartitionsRevoked(revoked));
                guard.forget(revoked);
            }

            @Override
            public void onPartitionsLost(Collection<TopicPartition> lost) {
                next.ifPresent(listener -> listener.onPartitionsLost(lost));
                guard.forget(lost);
            }
        };
    }

    private static @Nullable Object call(Object target, Method method, @Nullable Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
