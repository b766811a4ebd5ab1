package io.outboxcdc.it.faults;

import io.outboxcdc.stack.OutboxPipeline;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** A kind of offset that a task can find at its start. Each has a connector, slot and topic of its own. */
enum OffsetKind {
    NONE(Map.of()),
    FIRST_HEARTBEAT(Map.of()),
    /** As Debezium's class and earlier releases store it: the end of the WAL. */
    OLD_FIRST_HEARTBEAT(Map.of()),
    DURING_SNAPSHOT(Map.of("snapshot.mode", "initial")),
    AFTER_SNAPSHOT(Map.of("snapshot.mode", "initial")),
    IN_TRANSACTION(Map.of()),
    AFTER_MESSAGE(Map.of()),
    AT_KEEPALIVE(Map.of()),
    OF_DEBEZIUMS_CLASS(Map.of()),
    AFTER_RECOVERY(Map.of());

    @SuppressWarnings("ImmutableEnumChecker") // Map.of
    private final Map<String, String> own;

    OffsetKind(Map<String, String> own) {
        this.own = own;
    }

    /** Also the name of its slot. */
    String connector() {
        return this == AFTER_RECOVERY ? OutboxPipeline.CONNECTOR : name().toLowerCase(Locale.ROOT);
    }

    String topic() {
        return "outbox.event." + (this == AFTER_RECOVERY ? "order" : connector());
    }

    Map<String, String> settings(Map<String, String> others) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "slot.name", connector(),
                "topic.prefix", connector(),
                "poll.interval.ms", "50",
                "transforms.outbox.snapshot.events", "route",
                "transforms.outbox.route.topic.replacement", topic()));
        settings.putAll(own);
        settings.putAll(others);
        return settings;
    }
}
