package io.outboxcdc.pipeline.model;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ConnectorDefaults;
import io.outboxcdc.sql.internal.task.ConnectorOffset;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A pipeline, derived from its connector's configuration with the defaults and rules of Debezium and the routers. A name is
 * empty when a config provider supplies it.
 *
 * @param configured false when the configuration is unavailable and only the slot and publication are known
 */
public record Pipeline(ConnectorSettings settings, List<Router> routers, boolean configured) {

    public static final String TABLES = "table.include.list";
    private static final Pattern LITERAL_TABLE = Pattern.compile("\\^?([\\w-]+)(?:\\\\?\\.|\\[\\.])([\\w-]+)\\$?");

    public static Pipeline of(Map<String, String> config) {
        ConnectorSettings given = new ConnectorSettings(config);
        ConnectorSettings settings =
                isOutboxConnector(given) ? new ConnectorSettings(ConnectorDefaults.addTo(config)) : given;
        List<Router> routers = new ArrayList<>();
        for (String alias : settings.list("transforms")) {
            ConnectorSettings options = settings.under("transforms." + alias + ".");
            String type = options.plugin("type");
            if (type.equals("OutboxRouter") || type.equals("EventRouter")) {
                routers.add(new Router(alias, type.equals("EventRouter"), options));
            }
        }
        return new Pipeline(settings, List.copyOf(routers), true);
    }

    public static Pipeline withoutConnector(String slot, String publication) {
        return new Pipeline(new ConnectorSettings(names(slot, publication)), List.of(), false);
    }

    /** The same pipeline, with these names in place of references to a config provider. */
    public Pipeline assuming(String slot, String publication) {
        Map<String, String> config = new HashMap<>(settings.raw());
        config.replaceAll((key, value) ->
                settings.isReference(key) ? names(slot, publication).getOrDefault(key, value) : value);
        return of(config);
    }

    /** The same pipeline with the slot and publication of another shard. */
    public Pipeline ofShard(Shard shard) {
        Map<String, String> config = new HashMap<>(settings.raw());
        config.putAll(names(shard.slot(), shard.slot()));
        return of(config);
    }

    private static Map<String, String> names(String slot, String publication) {
        return Map.of("slot.name", slot, "publication.name", publication, "plugin.name", "pgoutput");
    }

    public Optional<String> role() {
        return settings.resolved("database.user", "").filter(role -> !role.isEmpty());
    }

    public Optional<String> slot() {
        return settings.resolved("slot.name", "debezium");
    }

    /** The publication's name. It is also empty for decoding plugins other than pgoutput, which use none. */
    public Optional<String> publication() {
        return settings.resolved("publication.name", "dbz_publication")
                .filter(name -> settings.keyword("plugin.name", "decoderbufs").equals("pgoutput"));
    }

    /** The slot's name, with a reference to a config provider left in place. */
    public String slotAsWritten() {
        return settings.raw().getOrDefault("slot.name", "debezium").trim();
    }

    public String publicationAsWritten() {
        return settings.raw()
                .getOrDefault("publication.name", "dbz_publication")
                .trim();
    }

    /** Whether the task will compare the offset with the server's history before reading. Older plugins store no timeline, and do not. */
    public boolean checksHistoryOf(ConnectorOffset offset) {
        return offset.timeline().isPresent() && usesOutboxConnector();
    }

    public String publicationAutocreateMode() {
        return settings.keyword("publication.autocreate.mode", "all_tables");
    }

    /** Whether a connector without a stored offset first reads the existing rows. */
    public boolean takesSnapshot() {
        return !Set.of("no_data", "never").contains(settings.keyword("snapshot.mode", "initial"));
    }

    /** {@code host:port/database} as configured, with references left in place. */
    public String database() {
        return server() + "/" + settings.text("database.dbname").orElse("");
    }

    public String server() {
        return settings.text("database.hostname").orElse("") + ":"
                + settings.text("database.port").orElse(readsBinlog() ? "3306" : "5432");
    }

    public Optional<String> topicPrefix() {
        return settings.resolved("topic.prefix", "").filter(prefix -> !prefix.isEmpty());
    }

    public TransformChain chain() {
        return new TransformChain(this);
    }

    /** Whether heartbeats are enabled, and no transform drops them. */
    public boolean sendsHeartbeats() {
        return (settings.isReference("heartbeat.interval.ms")
                        || settings.number("heartbeat.interval.ms").orElse(0L) > 0)
                && chain().heartbeatFilter().isEmpty();
    }

    /** Whether events can be logical messages, which have no row. */
    public boolean routesMessages() {
        return routers.stream().anyMatch(chain()::routesMessages);
    }

    /** Whether {@code heartbeat.action.query} contains a keyword or name. */
    public boolean heartbeatMentions(String word) {
        return settings.keyword("heartbeat.action.query", "").matches("(?is).*\\b" + Pattern.quote(word) + "\\b.*");
    }

    /** The topic that heartbeats go to if they are enabled. */
    public Optional<String> heartbeatTopic() {
        return chain().heartbeats()
                .flatMap(heartbeats -> heartbeats.topics().stream().findFirst());
    }

    /** The names after all transforms; see {@link Destination#topics()}. */
    public List<String> deadLetterTopics() {
        return chain().deadLetterTopics();
    }

    /**
     * Whether the pipeline is known to route events to this topic. A router that could write any topic matches none; see
     * {@link Router#eventTopics()}.
     */
    public boolean isEventTopic(String topic) {
        boolean routed = chain().renames()
                ? Destination.matches(
                        chain().usualEventTopics().stream()
                                .filter(name -> !name.equals("*"))
                                .toList(),
                        topic)
                : routers.stream()
                        .flatMap(router -> router.eventTopics().stream())
                        .anyMatch(topics -> topics.matcher(topic).matches());
        return routed
                && !Destination.matches(deadLetterTopics(), topic)
                && !heartbeatTopic().equals(Optional.of(topic));
    }

    /** Whether the connector writes a topic. Connect does not reveal the worker's offsets topic, so that goes by its usual names. */
    public boolean writes(String topic) {
        return isEventTopic(topic)
                || Destination.matches(deadLetterTopics(), topic)
                || (sendsHeartbeats() && heartbeatTopic().equals(Optional.of(topic)))
                || settings.text("offsets.storage.topic")
                        .map(topic::equals)
                        .orElseGet(() -> topic.matches(".*connect.*[-_.]offsets?"));
    }

    /** The largest record that a router lets through; empty when none has a limit. */
    public Optional<Long> maxRecordBytes() {
        return routers.stream()
                .flatMap(router -> router.maxRecordBytes().stream())
                .max(Long::compare);
    }

    /** The producer's limit, assuming that the worker keeps Kafka's default. */
    public long maxRequestBytes() {
        return settings.number("producer.override.max.request.size").orElse(1_048_576L);
    }

    /** The event topics that the routers' allow lists spell out. */
    public List<String> allowedTopics() {
        return routers.stream()
                .flatMap(router ->
                        router.allowedTopics().flatMap(topic -> chain().routed(router, topic).topics().stream()))
                .distinct()
                .toList();
    }

    /** Whether the connector drops an operation: c, u, d or t. */
    public boolean skips(String operation) {
        return settings.list("skipped.operations").stream().anyMatch(operation::equalsIgnoreCase);
    }

    public boolean differsFrom(Pipeline other, String setting) {
        return !settings.text(setting).equals(other.settings.text(setting));
    }

    public boolean usesOutboxConnector() {
        return isOutboxConnector(settings);
    }

    private static boolean isOutboxConnector(ConnectorSettings settings) {
        return settings.plugin("connector.class").matches("Outbox(Connector)?");
    }

    /** Whether the database is MySQL or MariaDB. */
    public boolean readsBinlog() {
        return settings.plugin("connector.class").matches("(MySql|MariaDb)(Connector)?");
    }

    public boolean requiresHolds() {
        return routers.stream().anyMatch(Router::requiresHolds);
    }

    /** Whether the task holds aggregates if it can. Only its offset and the hold tables show whether it does. */
    public boolean mayHold() {
        boolean ofDebezium = settings.plugin("connector.class").startsWith("Postgres") || readsBinlog();
        return !ofDebezium && routers.stream().anyMatch(Router::allowsHolds);
    }

    public boolean requiresExactlyOnce() {
        return settings.keyword("exactly.once.support", "requested").equals("required");
    }

    /** The converter of a record's {@code key}, {@code value} or {@code header}. */
    public ConverterKind converter(String part) {
        return ConverterKind.of(settings.plugin(part + ".converter"));
    }

    /** The setting that keeps the connector from capturing the table. */
    public Optional<String> excludedBy(TableName table) {
        return settings.excludedBy("table", table.unquoted()).or(() -> settings.excludedBy("schema", table.schema()));
    }

    /** The setting that removes the column before the router sees it. */
    public Optional<String> excludedBy(TableName table, String column) {
        return settings.excludedBy("column", table.unquoted() + "." + column);
    }

    /** The first router that accepts the table's changes, whether or not the connector captures them. */
    public Optional<Router> routerOf(TableName table) {
        boolean signals = settings.list("signal.data.collection").stream()
                .anyMatch(name -> name.replace("\"", "").equalsIgnoreCase(table.unquoted()));
        return routers.stream()
                .filter(router -> router.stock() || !signals)
                .filter(router -> router.stock()
                        || router.options().matches(TABLES, table.unquoted()).orElse(true))
                .filter(router -> chain().reaches(router, table))
                .findFirst();
    }

    /** Whether the table's rows are captured and routed, provided that the publication includes it. */
    public boolean isOutbox(TableName table) {
        return excludedBy(table).isEmpty() && routerOf(table).isPresent();
    }

    /** Whether an include list selects the table as an outbox. Without such a list only the publication selects tables. */
    public boolean selects(TableName table) {
        return isOutbox(table)
                && routerOf(table)
                        .flatMap(router -> includeList(router).matches(TABLES, table.unquoted()))
                        .orElse(false);
    }

    /** The outbox tables that the include lists spell out. Patterns, and the exact case of a name, need the catalog. */
    public List<TableName> namedTables() {
        return routers.stream()
                .flatMap(router -> includeList(router).patterns(TABLES).stream())
                .map(LITERAL_TABLE::matcher)
                .filter(Matcher::matches)
                .map(name -> new TableName(name.group(1), name.group(2)))
                .filter(table -> routerOf(table).isPresent())
                .distinct()
                .toList();
    }

    /** The patterns of the include lists. A router without a list contributes one that matches every table. */
    public List<String> tablePatterns() {
        return routers.stream()
                .map(router -> includeList(router).patterns(TABLES))
                .flatMap(list -> list.isEmpty() ? Stream.of(".*") : list.stream())
                .toList();
    }

    /** Whether {@link #namedTables()} is complete. */
    public boolean namesAllTables() {
        return routers.stream()
                .map(router -> includeList(router).patterns(TABLES))
                .allMatch(list -> !list.isEmpty() && list.stream().allMatch(LITERAL_TABLE.asMatchPredicate()));
    }

    /** Whether {@link #isOutbox} is conclusive. It is not if a config provider or a predicate may exclude further tables. */
    public boolean hasResolvedFilters() {
        return settings.raw().keySet().stream()
                        .noneMatch(key -> key.endsWith("clude.list") && settings.isReference(key))
                && settings.list("predicates").isEmpty();
    }

    private ConnectorSettings includeList(Router router) {
        return !router.stock() && router.options().text(TABLES).isPresent() ? router.options() : settings;
    }
}
