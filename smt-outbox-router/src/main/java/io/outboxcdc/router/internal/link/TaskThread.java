package io.outboxcdc.router.internal.link;

import java.util.Optional;

/** Hands a task's link to its SMTs. Connect gives a transform no access to its task, but applies it on the thread that polls the task. */
public final class TaskThread {

    private static final ThreadLocal<TaskLink> LINK = new ThreadLocal<>();

    private TaskThread() {}

    public static void bind(TaskLink task) {
        LINK.set(task);
    }

    /** Must be called on the thread that called {@link #bind}, because Connect reuses it for other tasks. */
    public static void unbind() {
        LINK.remove();
    }

    /** Empty under other connector classes, and in Debezium's engine, which applies transforms on other threads. */
    public static Optional<TaskLink> link() {
        return Optional.ofNullable(LINK.get());
    }
}
