package io.outboxcdc.cli.deploy;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.router.OutboxRouter;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** What the router of this program says to its options, where no worker is asked. */
final class RouterReview {

    /** Such as {@code ${env:NAME}}: only the worker knows what it stands for. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{\\w+:");

    private RouterReview() {}

    static List<Finding> problems(Map<String, String> settings) {
        return Arrays.stream(settings.getOrDefault("transforms", "").split(",", -1))
                .map(alias -> "transforms." + alias.strip() + ".")
                .filter(prefix -> OutboxRouter.class.getName().equals(settings.get(prefix + "type")))
                .flatMap(prefix -> refusal(prefix, settings).stream())
                .toList();
    }

    private static Optional<Finding> refusal(String prefix, Map<String, String> settings) {
        try (OutboxRouter<SourceRecord> router = new OutboxRouter<>()) {
            Map<String, String> options = new HashMap<>();
            // Names that it does not know are a problem of their own.
            for (String name : router.config().names()) {
                String value = settings.get(prefix + name);
                if (value != null && !REFERENCE.matcher(value).find()) {
                    options.put(name, value);
                }
            }
            router.configure(options);
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(Finding.error(
                    prefix.substring(0, prefix.length() - 1),
                    "router",
                    "the router refuses its options: " + e.getMessage(),
                    "Correct them."));
        }
    }
}
