package io.outboxcdc.router.internal.delivery;

import org.apache.kafka.common.config.ConfigDef;

import java.util.Map;
import java.util.Objects;

/** The connector option that decides whether a task may run without its {@link DeliveryGuard}. */
public final class GuardOption {

    static final String NAME = "delivery.guard.required";

    private GuardOption() {}

    public static ConfigDef addTo(ConfigDef options) {
        return options.define(
                NAME,
                ConfigDef.Type.BOOLEAN,
                null,
                ConfigDef.Importance.LOW,
                "Whether the task fails if it cannot install its delivery guard, which prevents a commit race and detects"
                        + " stalled topics. Defaults to true with exactly.once.support=required, and to false otherwise.");
    }

    static boolean isRequired(Map<String, String> settings) {
        return addTo(new ConfigDef()).parse(settings).get(NAME) instanceof Boolean explicit
                ? explicit
                : Objects.toString(settings.get("exactly.once.support"), "")
                        .strip()
                        .equalsIgnoreCase("required");
    }
}
