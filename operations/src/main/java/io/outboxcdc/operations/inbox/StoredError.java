package io.outboxcdc.operations.inbox;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The stack trace in {@code last_error}. Older clients stored only the exception's class and message. */
public record StoredError(String text) {

    private static final String CAUSE = "Caused by: ";

    /** The part of a line that cannot quote a payload. */
    private static final Pattern STRUCTURE =
            Pattern.compile(CAUSE + "[\\w$]+\\.[\\w$.]+(?=:|$)|\tat [^(]+\\([^()]*\\)$|\t\\.\\.\\. \\d+ more$");

    String exceptionClass() {
        return text.split("[:\\s]", 2)[0];
    }

    /** The lines after the first. */
    List<String> trace(boolean withMessages) {
        return text.lines()
                .skip(1)
                .map(line -> withMessages ? line : structure(line))
                .filter(line -> !line.isEmpty())
                .map(line -> line.replace("\t", "  "))
                .toList();
    }

    /** Keeps the causes of a trace, and the top frame of each. */
    public static List<String> abridge(List<String> trace) {
        List<String> kept = new ArrayList<>();
        for (int i = 0; i < trace.size(); i++) {
            if (i == 0 || trace.get(i).startsWith(CAUSE) || trace.get(i - 1).startsWith(CAUSE)) {
                kept.add(trace.get(i));
            }
        }
        return kept;
    }

    private static String structure(String line) {
        Matcher matcher = STRUCTURE.matcher(line);
        return matcher.lookingAt() ? matcher.group() : "";
    }
}
