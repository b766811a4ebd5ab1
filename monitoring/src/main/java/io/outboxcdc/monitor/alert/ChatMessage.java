package io.outboxcdc.monitor.alert;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Assembles a webhook's {@code text} within the length that every documented receiver takes. */
final class ChatMessage {

    /** Discord's limit, which is the lowest. */
    static final int LIMIT = 2000;

    /** Enough for an alert's name, subject and cause. */
    private static final int LEAST_SHARE = 300;

    private static final String OMITTED = " [shortened]";

    private ChatMessage() {}

    /** Escapes and joins the items, the most urgent first. Each gets an equal share of the room, and the links stay whole. */
    static String of(List<String> items, String links) {
        List<String> texts = items.stream().map(ChatText::escape).toList();
        String footer = ChatText.escape(links);
        String whole = String.join("\n", texts) + footer;
        if (whole.length() <= LIMIT) {
            return whole;
        }
        int room = Math.max(
                LEAST_SHARE, LIMIT - footer.length() - more(texts.size()).length());
        int shown = Math.min(texts.size(), room / LEAST_SHARE);
        List<String> kept = new ArrayList<>();
        for (String text : texts.subList(0, shown)) {
            String shortened = shorten(text, room / (shown - kept.size()) - 1);
            room -= shortened.length() + 1;
            kept.add(shortened);
        }
        return String.join("\n", kept) + (shown < texts.size() ? more(texts.size() - shown) : "") + footer;
    }

    private static String more(int alerts) {
        return "\nAnd " + alerts + " more.";
    }

    /** Cuts after a line or a sentence if it can, because part of a command could do something else. */
    private static String shorten(String text, int length) {
        if (text.length() <= length) {
            return text;
        }
        String start = text.substring(0, length - OMITTED.length());
        int end = Math.max(start.lastIndexOf('\n'), start.lastIndexOf(". ") + 1);
        return start.substring(0, end > 0 ? end : start.offsetByCodePoints(start.length(), -1)) + OMITTED;
    }

    /**
     * Keeps chat services from reading mentions and links into a message, which quotes names and errors that others wrote. Only the
     * characters that start such markup change, so commands stay as they are for any receiver.
     */
    private static final class ChatText {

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
}
