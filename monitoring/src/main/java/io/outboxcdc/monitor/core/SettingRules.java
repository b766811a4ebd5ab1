package io.outboxcdc.monitor.core;

import io.outboxcdc.admin.model.Pipeline;

import java.util.Map;
import java.util.Optional;
/** Forwards to the pipeline model. */
public final class SettingRules {
    private SettingRules() {}

    public static Optional<String> ofTransform(Map<String, String> config, String option) {
        return Pipeline.of(config).routers().stream()
                .flatMap(router -> router.options().text(option).stream())
                .findFirst();
    }
}
