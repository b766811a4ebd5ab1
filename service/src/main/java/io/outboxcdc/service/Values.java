package io.outboxcdc.service;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The grammar of values, shared by all programs. Methods throw {@link IllegalArgumentException} with a message that quotes the
 * value and gives the accepted form.
 */
public final class Values {
    private static final String AMOUNT = "(\\d{1,19}(?:\\.\\d{1,9})?)\\s*";
    private static final Pattern DURATION_PART = Pattern.compile("\\G" + AMOUNT + "([a-zA-Z]+)\\s*");
    private static final Pattern SIZE = Pattern.compile(AMOUNT + "(?:([kmgt])i?b?|b|bytes?)");
    private static final Pattern TIME =
            Pattern.compile("([+-]?\\d+-\\d\\d-\\d\\d)(?:[T ]([\\d:.,]+) ?(Z|UTC|GMT|[+-][\\d:]+)?)?");
    private static final String DURATION_FORM = "use a number with ms, s, m, h, d or w, such as 30s or 1h30m";
    private static final String TIME_FORM =
            "use 2026-01-05T08:00:00Z, a UTC date such as 2026-01-05, or an age such as 24h";

    private Values() {}

    /** Parses {@code 90m}, {@code 90 minutes}, {@code 1.5h}, {@code 1h30m} or {@code PT1H30M}. Only zero needs no unit. */
    public static Duration duration(String text) {
        String value = text.strip();
        try {
            if (value.matches("[Pp][^-]+")) {
                return Duration.ofMillis(Duration.parse(value).toMillis());
            }
            BigDecimal millis = BigDecimal.ZERO;
            int end = 0;
            for (Matcher part = DURATION_PART.matcher(value); part.find(); end = part.end()) {
                millis = millis.add(new BigDecimal(part.group(1))
                        .multiply(BigDecimal.valueOf(
                                unit(text, part.group(2)).getDuration().toMillis())));
            }
            if (value.equals("0") || (end > 0 && end == value.length())) {
                return Duration.ofMillis(
                        millis.setScale(0, RoundingMode.CEILING).longValueExact());
            }
        } catch (ArithmeticException e) {
            throw invalid(text, "is too long");
        } catch (DateTimeException e) {
            throw invalid(text, "is not a duration; " + DURATION_FORM);
        }
        throw invalid(text, (value.matches(AMOUNT) ? "has no unit; " : "is not a duration; ") + DURATION_FORM);
    }

    /** Parses {@code 64MB}, {@code 16MiB}, {@code 100Gi}, {@code 1.5GB} or {@code 512B}. All units are powers of 1024, as in PostgreSQL. */
    public static long size(String text) {
        String value = text.strip().toLowerCase(Locale.ROOT);
        Matcher size = SIZE.matcher(value.equals("0") ? "0b" : value);
        if (!size.matches()) {
            throw invalid(
                    text,
                    (value.matches(AMOUNT) ? "has no unit" : "is not a size")
                            + "; use a number with B, kB, MB, GB or TB, such as 1.5GB");
        }
        int power = size.group(2) == null ? 0 : "kmgt".indexOf(size.group(2)) + 1;
        try {
            return new BigDecimal(size.group(1))
                    .multiply(BigDecimal.valueOf(1024).pow(power))
                    .toBigInteger()
                    .longValueExact();
        } catch (ArithmeticException e) {
            throw invalid(text, "is too large");
        }
    }

    public static boolean bool(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> true;
            case "off", "false", "no", "0" -> false;
            default -> throw invalid(text, "is not a boolean; use on or off, true or false");
        };
    }

    /** Parses an ISO 8601 or PostgreSQL timestamp with an offset, a date (midnight UTC), or a duration before {@code now}. */
    public static Instant instant(String text, Instant now) {
        Matcher time = TIME.matcher(text.strip().toUpperCase(Locale.ROOT));
        boolean absolute = time.matches();
        if (absolute && time.group(2) != null && time.group(3) == null) {
            throw invalid(text, "has no time zone; add Z for UTC, or an offset such as +01:00");
        }
        ZonedDateTime parsed;
        try {
            if (!absolute) {
                return text.strip().equalsIgnoreCase("now")
                        ? now
                        : now.minus(duration(text.strip().replaceFirst(" ago$", "")));
            }
            LocalDate date = LocalDate.parse(time.group(1));
            parsed = time.group(2) == null
                    ? date.atStartOfDay(ZoneOffset.UTC)
                    : date.atTime(LocalTime.parse(time.group(2).replace(',', '.')))
                            .atZone(ZoneId.of(time.group(3)));
        } catch (DateTimeException | IllegalArgumentException e) {
            throw invalid(text, "is not a time; " + TIME_FORM);
        }
        if (parsed.getYear() < 1 || parsed.getYear() > 9999) {
            throw invalid(text, "is not within the years 1 to 9999");
        }
        return parsed.toInstant();
    }

    /** Parses a TCP port; 0 stands for any free port. */
    public static int port(String text) {
        if (!text.matches("\\d{1,5}") || Integer.parseInt(text) > 65_535) {
            throw invalid(text, "is not a port; use a number from 0 to 65535");
        }
        return Integer.parseInt(text);
    }

    /** Splits a comma-separated list, dropping blanks and duplicates. */
    public static List<String> names(String text) {
        return Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    private static ChronoUnit unit(String text, String unit) {
        if (unit.equals("M")) {
            throw invalid(text, "could mean minutes or months; use m for minutes, or d for days");
        }
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "ms", "millis", "millisecond", "milliseconds" -> ChronoUnit.MILLIS;
            case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
            case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
            case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
            case "d", "day", "days" -> ChronoUnit.DAYS;
            case "w", "week", "weeks" -> ChronoUnit.WEEKS;
            default -> throw invalid(text, "is not a duration; " + DURATION_FORM);
        };
    }

    private static IllegalArgumentException invalid(String text, String problem) {
        return new IllegalArgumentException("'" + text + "' " + problem);
    }
}
