package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.sql.internal.task.RouterDefaults;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The topics that a command reads. */
public final class TopicArguments {
    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            description = "Event topics (default: the connector's, or " + EventTopics.SHIPPED_EVENTS + ").")
    private @Nullable String topics;

    @Option(
            names = "--dead-letter-topic",
            paramLabel = "TOPIC",
            description = "Dead-letter topic (default: the connector's, or " + RouterDefaults.DEAD_LETTER_TOPIC + ").")
    private @Nullable String deadLetterTopic;

    /** The pipeline's topics. Each option overrides the connector's configuration. */
    public EventTopics topics(Optional<Pipeline> connector) {
        EventTopics configured = connector
                .filter(pipeline -> topics == null || deadLetterTopic == null)
                .map(EventTopics::of)
                .orElseGet(EventTopics::shipped);
        Set<String> deadLetters = deadLetterTopic == null ? configured.deadLetters() : Set.of(deadLetterTopic);
        if (deadLetterTopic == null) {
            requireResolved(connector, "dead.letter.topic", "--dead-letter-topic");
        }
        if (topics == null) {
            requireResolved(connector, "route.topic.replacement", "--topics");
            return new EventTopics(configured.events(), deadLetters, configured.origin());
        }
        try {
            return new EventTopics(Pattern.compile(topics), deadLetters, EventTopics.Origin.GIVEN);
        } catch (PatternSyntaxException e) {
            throw new UsageError("--topics: '" + topics + "' is not a regular expression: " + e.getDescription() + ".");
        }
    }

    public boolean namesDeadLetterTopic() {
        return deadLetterTopic != null;
    }

    private void requireResolved(Optional<Pipeline> connector, String option, String flag) {
        for (Router router : connector.map(Pipeline::routers).orElse(List.of())) {
            if (router.options().isReference(option)) {
                throw new UsageError(router.setting(option) + " comes from a config provider. Pass " + flag + ".");
            }
        }
    }
}
