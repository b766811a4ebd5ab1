package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.router.OutboxRouter;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates the router's options without a worker. */
final class RouterReview {

    private RouterReview() {}

    static List<Problem> problems(Map<String, String> settings) {
        return Pipeline.of(settings).routers().stream()
                .filter(router -> !router.stock())
                .map(router -> router.setting(""))
                .flatMap(prefix ->
                        refusal(prefix, Pipeline.of(settings).settings().raw()).stream())
                .toList();
    }

    private static Optional<Problem> refusal(String prefix, Map<String, String> settings) {
        try (OutboxRouter<SourceRecord> router = new OutboxRouter<>()) {
            Map<String, String> options = new HashMap<>();
            // Another check reports unknown names.
            for (String name : router.config().names()) {
                String value = settings.get(prefix + name);
                if (value != null && !new ConnectorSettings(settings).isReference(prefix + name)) {
                    options.put(name, value);
                }
            }
            router.configure(options);
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(Problem.error(
                    prefix.substring(0, prefix.length() - 1),
                    "router",
                    "the router refuses its options: " + e.getMessage(),
                    "Correct them."));
        }
    }
}
