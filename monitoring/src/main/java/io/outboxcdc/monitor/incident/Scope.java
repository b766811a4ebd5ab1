package io.outboxcdc.monitor.incident;

import java.util.Locale;
import java.util.Map;

/** What an alert or an incident is about. */
public record Scope(Type type, String name) {

    public enum Type {
        PIPELINE,
        SLOT,
        CONNECTOR,
        DATABASE,
        CLUSTER,
        CONSUMER_GROUP
    }

    /** For an alert that concerns no watched slot. */
    static Scope of(Map<String, String> labels) {
        String owner = labels.getOrDefault("database", labels.getOrDefault("cluster", ""));
        if (labels.containsKey("slot")) {
            return new Scope(Type.SLOT, owner + "/" + labels.get("slot"));
        }
        if (labels.containsKey("connector")) {
            return new Scope(Type.CONNECTOR, owner + "/" + labels.get("connector"));
        }
        if (labels.containsKey("group")) {
            return new Scope(Type.CONSUMER_GROUP, owner + "/" + labels.get("group"));
        }
        return new Scope(labels.containsKey("database") ? Type.DATABASE : Type.CLUSTER, owner);
    }

    @Override
    public String toString() {
        return type.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + name;
    }
}
