package io.outboxcdc.router.internal.smt.config;

import io.outboxcdc.router.internal.smt.model.HeaderNames;

import java.util.Locale;

/**
 * One entry of {@code table.fields.additional.placement}.
 *
 * @param column the column to copy into the record
 * @param target the part of the record that receives the value
 * @param name the name of the header or envelope field: the alias, or else the column's name. Unused for a partition
 */
public record Placement(String column, Target target, String name) {

    /** The envelope field that is reserved for the payload. */
    public static final String PAYLOAD = "payload";

    public enum Target {
        HEADER,
        ENVELOPE,
        PARTITION
    }

    static boolean isValid(String entry) {
        String[] parts = entry.split(":", -1);
        if (parts.length < 2 || parts.length > 3) {
            return false;
        }
        String column = parts[0].trim();
        String target = parts[1].trim().toUpperCase(Locale.ROOT);
        String name = parts.length == 3 ? parts[2].trim() : column;
        if (column.isEmpty() || name.isEmpty()) {
            return false;
        }
        return target.equals(Target.PARTITION.name())
                || target.equals(Target.HEADER.name())
                || (target.equals(Target.ENVELOPE.name()) && !name.equals(PAYLOAD));
    }

    public static Placement parse(String entry) {
        String[] parts = entry.split(":", -1);
        String column = parts[0].trim();
        return new Placement(
                column,
                Target.valueOf(parts[1].trim().toUpperCase(Locale.ROOT)),
                parts.length == 3 ? parts[2].trim() : column);
    }

    public boolean isHeader() {
        return target == Target.HEADER;
    }

    /** Whether it names the header that the router writes anyway. Validation allows that only for the id column. */
    public boolean repeatsIdHeader() {
        return isHeader() && name.equals(HeaderNames.ID);
    }
}
