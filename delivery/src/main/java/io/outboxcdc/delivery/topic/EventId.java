package io.outboxcdc.delivery.topic;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.UUID;

/** Parses UUIDs strictly. {@link UUID#fromString} also accepts "1-1-1-1-1", so two different ids could become equal. */
public final class EventId {

    private static final int CHARACTERS = 36;

    private EventId() {}

    /** Empty if the text is not a UUID. */
    public static Optional<UUID> parse(@Nullable String text) {
        if (text == null || text.length() != CHARACTERS) {
            return Optional.empty();
        }
        try {
            return Optional.of(UUID.fromString(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
