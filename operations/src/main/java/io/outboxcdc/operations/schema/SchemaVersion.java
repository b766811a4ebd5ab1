package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.postgres.Sql;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release's major and minor number. Patch releases do not change the schema. */
public record SchemaVersion(int major, int minor) implements Comparable<SchemaVersion> {

    private static final Pattern NUMBER = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})\\.\\d+");

    /** The version that the scripts in this build record. */
    public static final SchemaVersion BUNDLED =
            after("record_script('15_", Sql.script("15_event_rules.sql")).orElseThrow();

    public static Optional<SchemaVersion> parse(String text) {
        return after("", text);
    }

    /** The first version number that follows a marker. */
    static Optional<SchemaVersion> after(String marker, String text) {
        Matcher number = NUMBER.matcher(text);
        return text.contains(marker) && number.find(text.indexOf(marker))
                ? Optional.of(new SchemaVersion(Integer.parseInt(number.group(1)), Integer.parseInt(number.group(2))))
                : Optional.empty();
    }

    @Override
    public int compareTo(SchemaVersion other) {
        return major != other.major ? Integer.compare(major, other.major) : Integer.compare(minor, other.minor);
    }

    @Override
    public String toString() {
        return major + "." + minor + ".0";
    }
}
