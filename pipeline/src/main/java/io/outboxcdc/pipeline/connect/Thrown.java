package io.outboxcdc.pipeline.connect;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One exception of a stack trace, not yet redacted.
 *
 * @param headline the exception's class and the first line of its message
 * @param details the further lines of its message
 * @param thrower the class of its top frame; empty text if the trace has none
 */
record Thrown(String headline, List<String> details, String thrower) {

    private static final Pattern CAUSE = Pattern.compile("(?m)^Caused by: ");

    /** A frame can begin with a class loader and a module. */
    private static final Pattern FRAME = Pattern.compile("(?m)^\tat (?:\\S*/)?([\\w.$]+)\\.[^.(]+\\(");

    /** Outermost first, and without suppressed exceptions, whose lines are indented. */
    static List<Thrown> allOf(String trace) {
        List<Thrown> chain = new ArrayList<>();
        for (String text : CAUSE.split(trace.strip(), -1)) {
            List<String> message =
                    text.lines().takeWhile(line -> !line.startsWith("\t")).toList();
            if (!message.isEmpty()) {
                String thrower = FRAME.matcher(text)
                        .results()
                        .findFirst()
                        .map(frame -> frame.group(1))
                        .orElse("");
                chain.add(new Thrown(message.get(0).strip(), message.subList(1, message.size()), thrower));
            }
        }
        return chain;
    }

    String type() {
        return headline.split(": ", 2)[0];
    }

    boolean isConfigException() {
        return type().equals("org.apache.kafka.common.config.ConfigException");
    }

    boolean isFromPlugin() {
        return thrower.startsWith("io.outboxcdc.");
    }

    /** Whether the router refused a row or a table. These errors have no code, and name the row and the column but no value. */
    boolean isRouterRefusal() {
        return switch (type()) {
            case "org.apache.kafka.connect.errors.DataException" -> isFromPlugin();
            case "java.lang.IllegalStateException" -> thrower.equals("io.outboxcdc.router.OutboxRouter");
            default -> false;
        };
    }
}
