package io.outboxcdc.router.internal.delivery;

import io.outboxcdc.router.internal.output.OutputLimits;
import org.apache.kafka.common.config.ConfigDef;

import java.util.Map;
import java.util.Objects;

/** The connector options of the {@link DeliveryGuard}. */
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
                                + " stalled topics. Defaults to true with exactly.once.support=required, and to false otherwise.")
                .define(
                        OutputLimits.MAX_REJECTIONS,
                        ConfigDef.Type.INT,
                        100,
                        ConfigDef.Range.atLeast(0),
                        ConfigDef.Importance.LOW,
                        "How many consecutive events the converters and the transforms after the router may reject before the task"
                                + " fails. With 0, all of them become dead letters.");
    }

    static int maxRejections(Map<String, String> settings) {
        return (Integer)
                Objects.requireNonNull(addTo(new ConfigDef()).parse(settings).get(OutputLimits.MAX_REJECTIONS));
    }

    static boolean isRequired(Map<String, String> settings) {
        return addTo(new ConfigDef()).parse(settings).get(NAME) instanceof Boolean explicit
                ? explicit
                : Objects.toString(settings.get("exactly.once.support"), "")
                        .strip()
                        .equalsIgnoreCase("required");
    }
}
