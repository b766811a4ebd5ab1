package io.outboxcdc.router.internal.connector;

import io.debezium.config.Configuration;
import io.outboxcdc.router.internal.link.LaterTransforms;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A connector's configuration, for any connector class. It refuses nothing, because validation reads it too.
 *
 * @param transforms the prefix of each transform's options, in their order
 * @param routers those of the transforms that are an {@code OutboxRouter}
 */
public record ConnectorSettings(Map<String, String> all, List<String> transforms, List<String> routers) {

    public static ConnectorSettings of(Map<String, String> all) {
        List<String> transforms = Stream.of(text(all, "transforms").split(",", -1))
                .map(alias -> "transforms." + alias.strip() + ".")
                .toList();
        List<String> routers = transforms.stream()
                .filter(prefix -> text(all, prefix + "type").matches("(?i)(io\\.outboxcdc\\.router\\.)?OutboxRouter"))
                .toList();
        return new ConnectorSettings(all, transforms, routers);
    }

    private static String text(Map<String, String> all, String key) {
        return Objects.toString(all.get(key), "").strip();
    }

    /** Empty if the option is unset. */
    public String text(String key) {
        return text(all, key);
    }

    /** The value in lower case. */
    public String keyword(String key) {
        return text(key).toLowerCase(Locale.ROOT);
    }

    /** A transform's options, without their prefix. */
    public Configuration transform(String prefix) {
        return Configuration.from(all).subset(prefix, true);
    }

    /** Throws if one of the router's options is invalid. */
    public Settings router(String prefix) {
        return SettingsReader.read(transform(prefix).asMap());
    }

    public LaterTransforms laterTransforms() {
        return new LaterTransforms(all);
    }

    public boolean hasOtherBroker() {
        return routers.stream().anyMatch(prefix -> router(prefix).broker() != Choice.Broker.KAFKA);
    }

    public boolean toleratesErrors() {
        return keyword("errors.tolerance").equals("all");
    }

    /** Whether a start without an offset reads the existing rows. */
    public boolean takesSnapshot() {
        return !keyword("snapshot.mode").matches("no_data|never");
    }

    public boolean hasRouter() {
        return !routers.isEmpty();
    }

    /** Whether no later transform can rename a record's topic. */
    public boolean endsWithRouter() {

        return routers.equals(List.of(transforms.get(transforms.size() - 1)));
    }

    /** The routers' dead-letter topics, before any later transform. */
    public Set<String> letterTopics() {
        return routers.stream().map(prefix -> router(prefix).deadLetterTopic()).collect(Collectors.toSet());
    }

    /** The size above which some router's dead letter omits columns. */
    public int letterLimit(TopicCatalog topics) {
        return routers.stream()
                .map(this::router)
                .filter(router -> router.onInvalidEvent() != Choice.OnInvalidEvent.FAIL)
                .mapToInt(router -> Math.min(
                        router.maxRecordBytes(),
                        topics.limits(router.deadLetterTopic()).maxRecordBytes()))
                .min()
                .orElse(Integer.MAX_VALUE);
    }
}
