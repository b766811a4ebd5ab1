package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.InboxGap;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.util.ClassUtils;

import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Creates the inbox's health indicator. It uses reflection, because Boot 4 moved the health classes to another package. */
final class InboxHealth implements FactoryBean<Object> {

    /** Boot ignores DEGRADED when it combines statuses, so a parked message fails no probe. */
    private enum Status {
        UP,
        DEGRADED,
        DOWN
    }

    private static final ClassLoader LOADER = InboxHealth.class.getClassLoader();

    /** Empty on Boot 4 without its health module. */
    private static final Optional<String> PACKAGE = Stream.of(
                    "org.springframework.boot.health.contributor.", "org.springframework.boot.actuate.health.")
            .filter(name -> ClassUtils.isPresent(name + "HealthIndicator", LOADER))
            .findFirst();

    private final Supplier<List<InboxGroups.Group>> groups;

    InboxHealth(Supplier<List<InboxGroups.Group>> groups) {
        this.groups = groups;
    }

    @Override
    public Class<?> getObjectType() {
        return PACKAGE.isPresent() ? type("HealthIndicator") : Serializable.class;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    public Object getObject() {
        InvocationHandler indicator = (proxy, method, arguments) -> switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode", "toString" -> method.invoke(this);
            default -> method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : health();
        };
        return Proxy.newProxyInstance(LOADER, new Class<?>[] {getObjectType()}, indicator);
    }

    private Object health() throws ReflectiveOperationException {
        Status worst = Status.UP;
        Map<String, Object> details = new TreeMap<>();
        for (InboxGroups.Group group : groups.get()) {
            Map<String, Object> detail = new TreeMap<>();
            group.stored().counts().ifPresent(counts -> {
                detail.put("waiting", counts.waiting());
                detail.put("parked", counts.parked());
                if (counts.overdue() > 0) {
                    detail.put("overdue", counts.overdue());
                }
            });
            List<InboxGap> gaps = group.receiver().gaps();
            if (!gaps.isEmpty()) {
                detail.put("gaps", gaps.stream().map(InboxGap::advice).toList());
            }
            problem(group).ifPresent(text -> detail.put("error", text));
            worst = Collections.max(List.of(worst, status(group)));
            details.put(group.name(), detail);
        }
        Object builder = type("Health").getMethod("status", String.class).invoke(null, worst.name());
        builder.getClass().getMethod("withDetails", Map.class).invoke(builder, details);
        return builder.getClass().getMethod("build").invoke(builder);
    }

    private static Optional<String> problem(InboxGroups.Group group) {
        if (group.dispatcher().hasFailed()) {
            return Optional.of("A listener has stopped because of an error.");
        }
        return group.stored().isReadable() ? Optional.empty() : Optional.of("The inbox cannot be read.");
    }

    /** An instance whose listeners are stopped does not need the inbox, so it is not down without it. */
    private static Status status(InboxGroups.Group group) {
        if (group.dispatcher().hasFailed()
                || (!group.stored().isReadable() && group.dispatcher().isActive())) {
            return Status.DOWN;
        }
        boolean stuck = group.stored()
                .counts()
                .filter(counts -> counts.parked() > 0 || counts.overdue() > 0)
                .isPresent();
        return stuck || !group.receiver().gaps().isEmpty() ? Status.DEGRADED : Status.UP;
    }

    private static Class<?> type(String name) {
        return ClassUtils.resolveClassName(PACKAGE.orElseThrow() + name, LOADER);
    }
}
