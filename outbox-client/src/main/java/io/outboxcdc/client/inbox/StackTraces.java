package io.outboxcdc.client.inbox;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Formats a handler's exception. Unlike {@code printStackTrace}, it bounds the size and survives accessors that throw. */
final class StackTraces {

    private static final int MAX_MESSAGE_LENGTH = 1_000;
    private static final int MAX_CAUSES = 8;
    private static final int MAX_FRAMES = 60;

    private StackTraces() {}

    /** For {@code last_error}, in Java's usual layout, which {@code outboxctl inbox list} parses. */
    static String full(Throwable failure) {
        List<String> lines = new ArrayList<>();
        List<StackTraceElement> enclosing = List.of();
        for (Throwable cause : chain(failure)) {
            lines.add((lines.isEmpty() ? "" : "Caused by: ") + message(cause));
            List<StackTraceElement> frames = frames(cause);
            int shown = Math.min(MAX_FRAMES, unshared(frames, enclosing));
            frames.subList(0, shown).forEach(frame -> lines.add("\tat " + frame));
            if (shown < frames.size()) {
                lines.add("\t... " + (frames.size() - shown) + " more");
            }
            enclosing = frames;
        }
        return String.join("\n", lines).replace('\0', '\ufffd');
    }

    /** For the log: each cause's class and top frame. Exception messages can quote a payload. */
    static String summary(Throwable failure) {
        return chain(failure).stream()
                .map(cause -> cause.getClass().getName()
                        + frames(cause).stream()
                                .findFirst()
                                .map(top -> " at " + top)
                                .orElse(""))
                .collect(Collectors.joining(", caused by "));
    }

    /** The exception and its causes. A long chain is cut in the middle, so that the root cause remains. */
    private static List<Throwable> chain(Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Throwable> chain =
                new ArrayList<>(Failures.causes(failure).takeWhile(seen::add).toList());
        if (chain.size() > MAX_CAUSES) {
            chain.subList(MAX_CAUSES - 1, chain.size() - 1).clear();
        }
        return chain;
    }

    /** Indents continuation lines, so that a quoted payload cannot pass for a frame or a cause. */
    private static String message(Throwable cause) {
        String text = Failures.describe(cause);
        return text.substring(0, Math.min(text.length(), MAX_MESSAGE_LENGTH)).replaceAll("\\R", "\n  ");
    }

    private static int unshared(List<StackTraceElement> frames, List<StackTraceElement> enclosing) {
        int own = frames.size();
        for (int other = enclosing.size(); own > 1 && other > 0; own--, other--) {
            if (!frames.get(own - 1).equals(enclosing.get(other - 1))) {
                break;
            }
        }
        return own;
    }

    private static List<StackTraceElement> frames(Throwable cause) {
        try {
            return List.of(cause.getStackTrace());
        } catch (RuntimeException | Error e) {
            return List.of();
        }
    }
}
