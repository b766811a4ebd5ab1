package io.outboxcdc.router.internal.smt.header;

import io.outboxcdc.router.internal.smt.model.HeaderNames;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The trace that a row carries, kept to the rules of <a href="https://www.w3.org/TR/trace-context/">W3C Trace Context</a>
 * and <a href="https://www.w3.org/TR/baggage/">W3C Baggage</a>.
 *
 * @param parent  a valid {@code traceparent}, or nothing
 * @param state   a {@code tracestate} within the limits; only ever beside a parent
 * @param baggage within the limits
 * @param invalid whether something was left out because it breaks the rules
 */
record TraceContext(Optional<String> parent, Optional<String> state, Optional<String> baggage, boolean invalid) {

    private static final TraceContext UNREADABLE =
            new TraceContext(Optional.empty(), Optional.empty(), Optional.empty(), true);

    private static final int MAX_STATE_MEMBERS = 32;
    private static final int MAX_STATE_BYTES = 512;
    private static final int LARGE_STATE_MEMBER = 128;
    private static final int MAX_BAGGAGE_MEMBERS = 64;
    private static final int MAX_BAGGAGE_BYTES = 8_192;

    /** Version 00 has exactly this many characters; later ones may append fields. */
    private static final int PARENT_LENGTH = 55;

    private static final Pattern STATE_MEMBER = Pattern.compile(
            "[a-z0-9][a-z0-9_\\-*/@]{0,255}=[\\x20-\\x2b\\x2d-\\x3c\\x3e-\\x7e]{0,255}[\\x21-\\x2b\\x2d-\\x3c\\x3e-\\x7e]");

    /** Indexed by character. A lookup is faster than four comparisons, and each trace has 50 digits. */
    private static final boolean[] HEX_DIGITS = new boolean['f' + 1];

    static {
        "0123456789abcdef".chars().forEach(digit -> HEX_DIGITS[digit] = true);
    }

    static TraceContext of(@Nullable String parent, @Nullable String state, @Nullable String baggage) {
        boolean parentValid = parent != null && isValidParent(parent);
        boolean stateValid = state != null && isValidState(state) && isHeaderValue(state);
        boolean baggageInvalid = baggage != null && !isHeaderValue(baggage);
        boolean invalid =
                baggageInvalid || (parent != null && !parentValid) || (state != null && !(parentValid && stateValid));
        return new TraceContext(
                parentValid ? Optional.ofNullable(parent) : Optional.empty(),
                parentValid && stateValid && state != null ? shorten(state) : Optional.empty(),
                baggage == null || baggageInvalid
                        ? Optional.empty()
                        : cut(baggage, MAX_BAGGAGE_MEMBERS, MAX_BAGGAGE_BYTES),
                invalid);
    }

    /** Reads the format of the stock router's column, the text of {@link Properties}. */
    static TraceContext ofProperties(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            return UNREADABLE;
        }
        return of(
                properties.getProperty(HeaderNames.TRACEPARENT),
                properties.getProperty(HeaderNames.TRACESTATE),
                properties.getProperty(HeaderNames.BAGGAGE));
    }

    /** Reads that column as a JSON object. */
    static TraceContext ofJson(String text) {
        if (!(HeadersJson.read(text) instanceof HeadersJson.Members members)) {
            return UNREADABLE;
        }
        Map<String, String> values =
                members.texts().stream().collect(Collectors.toMap(EventHeader::name, EventHeader::text));
        return of(
                values.get(HeaderNames.TRACEPARENT),
                values.get(HeaderNames.TRACESTATE),
                values.get(HeaderNames.BAGGAGE));
    }

    /** @param taken the names of headers that the row may not set */
    void addTo(Headers headers, Set<String> taken) {
        add(HeaderNames.TRACEPARENT, parent, headers, taken);
        add(HeaderNames.TRACESTATE, state, headers, taken);
        add(HeaderNames.BAGGAGE, baggage, headers, taken);
    }

    private static void add(String name, Optional<String> value, Headers headers, Set<String> taken) {
        if (value.isPresent() && !taken.contains(name)) {
            headers.addString(name, value.get());
        }
    }

    private static boolean isValidParent(String parent) {
        return parent.length() >= PARENT_LENGTH
                && isHex(parent, 0, 2)
                && !parent.startsWith("ff")
                && parent.charAt(2) == '-'
                && isHex(parent, 3, 35)
                && !isZero(parent, 3, 35)
                && parent.charAt(35) == '-'
                && isHex(parent, 36, 52)
                && !isZero(parent, 36, 52)
                && parent.charAt(52) == '-'
                && isHex(parent, 53, PARENT_LENGTH)
                && (parent.length() == PARENT_LENGTH
                        || (!parent.startsWith("00") && parent.charAt(PARENT_LENGTH) == '-' && isHeaderValue(parent)));
    }

    /** Consumers copy the trace into HTTP headers, which allow no control character but the tab. */
    private static boolean isHeaderValue(String text) {
        return text.chars().noneMatch(c -> c != '\t' && Character.isISOControl(c));
    }

    private static boolean isHex(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            if (c >= HEX_DIGITS.length || !HEX_DIGITS[c]) {
                return false;
            }
        }
        return true;
    }

    private static boolean isZero(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            if (text.charAt(i) != '0') {
                return false;
            }
        }
        return true;
    }

    private static boolean isValidState(String state) {
        for (String member : state.split(",", -1)) {
            String trimmed = member.trim();
            if (!trimmed.isEmpty() && !STATE_MEMBER.matcher(trimmed).matches()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Keeps a valid {@code tracestate} unchanged if it is within the limits, unless it has no member. Otherwise it removes only
     * as much as it must, in the specification's order: large members first, and then members from the right.
     */
    private static Optional<String> shorten(String state) {
        String[] listed = state.split(",", -1);
        List<String> members = Stream.of(listed)
                .map(String::trim)
                .filter(member -> !member.isEmpty())
                .limit(MAX_STATE_MEMBERS)
                .collect(Collectors.toCollection(ArrayList::new));
        if (!members.isEmpty() && listed.length <= MAX_STATE_MEMBERS && state.length() <= MAX_STATE_BYTES) {
            return Optional.of(state);
        }
        for (int i = members.size() - 1; i >= 0 && String.join(",", members).length() > MAX_STATE_BYTES; i--) {
            if (members.get(i).length() > LARGE_STATE_MEMBER) {
                members.remove(i);
            }
        }
        return cut(String.join(",", members), MAX_STATE_MEMBERS, MAX_STATE_BYTES);
    }

    /** Drops whole members from the right until the text is within both limits. */
    private static Optional<String> cut(String list, int maxMembers, int maxBytes) {
        int kept = 0;
        int start = 0;
        for (int members = 0; members < maxMembers && start <= list.length(); members++) {
            int comma = list.indexOf(',', start);
            int end = comma < 0 ? list.length() : comma;
            if (Utils.utf8Length(list.substring(0, end)) > maxBytes) {
                break;
            }
            kept = end;
            start = end + 1;
        }
        return Optional.of(list.substring(0, kept)).filter(text -> !text.isBlank());
    }
}
