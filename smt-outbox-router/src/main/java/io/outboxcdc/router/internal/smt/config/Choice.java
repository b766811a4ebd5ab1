package io.outboxcdc.router.internal.smt.config;

import java.util.Arrays;
import java.util.Locale;

/** A value of an enumerated option. Values are case-insensitive, as in Debezium. */
public interface Choice {

    String name();

    /** The value's spelling in a configuration. */
    default String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <E extends Enum<E> & Choice> E parse(Class<E> choices, String text) {
        return Arrays.stream(choices.getEnumConstants())
                .filter(choice -> choice.text().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Not one of " + choices.getSimpleName()));
    }

    /** A choice that Debezium spells with underscores instead of hyphens. */
    interface Underscored extends Choice {

        @Override
        default String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The broker that receives the records. */
    enum Broker implements Choice {
        KAFKA,
        RABBITMQ,
        NATS;
    }

    /** How to handle a row that is not a valid event. */
    enum OnInvalidEvent implements Choice {
        DEAD_LETTER,
        FAIL,
        HOLD;
    }

    /** How to handle a dead letter that omits a value, if its row is not recorded as kept. */
    enum OnIncomplete implements Choice {
        FAIL,
        SEND;
    }

    /** How to handle a row whose payload is NULL. */
    enum OnNullPayload implements Choice {
        INVALID,
        PUBLISH;
    }

    /** The format of the tracing column. */
    enum SpanFormat implements Choice {
        PROPERTIES,
        JSON;
    }

    /** How to handle a row that a snapshot read. */
    enum SnapshotEvents implements Choice {
        ROUTE,
        DROP;
    }

    /** Whether an UPDATE of the outbox logs a warning, logs an error or fails the task. */
    enum OnUpdate implements Choice {
        WARN,
        ERROR,
        FATAL;
    }

    /** How to handle null fields in an expanded payload. */
    enum NullMembers implements Underscored {
        IGNORE,
        OPTIONAL_BYTES;
    }

    /** How to handle empty arrays in an expanded payload. */
    enum EmptyArrays implements Underscored {
        IGNORE,
        OPTIONAL_STRING;
    }

    /** How to adjust the field names of an expanded payload. */
    enum NameAdjustment implements Underscored {
        NONE,
        AVRO,
        AVRO_UNICODE;
    }

    /** How to handle a column of {@code table.fields.additional.placement} that the table lacks. */
    enum OnMissingColumn implements Choice {
        ERROR,
        IGNORE;
    }
}
