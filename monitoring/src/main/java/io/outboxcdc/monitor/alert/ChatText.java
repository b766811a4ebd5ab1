package io.outboxcdc.monitor.alert;

import java.util.regex.Pattern;

/**
 * Keeps chat services from reading mentions and links into a message, which quotes names and errors that others wrote. Only the
 * characters that start such markup change, so commands stay as they are for any receiver.
 */
final class ChatText {

    private static final Pattern ENTITY_START = Pattern.compile("&(?=#?\\w+;)");

    /** An {@code @} within a word is no mention, except for those of a whole channel. */
    private static final Pattern MENTION_START = Pattern.compile("(?<![A-Za-z0-9])@(?=\\S)|@(?=everyone|here)");

    private static final String ZERO_WIDTH_SPACE = Character.toString(0x200B);

    private ChatText() {}

    static String escape(String text) {
        String escaped = ENTITY_START.matcher(text).replaceAll("&amp;").replace("<", "&lt;");
        return MENTION_START
                .matcher(escaped)
                .replaceAll("@" + ZERO_WIDTH_SPACE)
                .replace("](", "]" + ZERO_WIDTH_SPACE + "(");
    }
}
