package io.outboxcdc.router.internal.link;

import io.outboxcdc.router.internal.smt.model.Masking;

import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the transforms after a connector's first router may do to an event. An unknown transform may do anything. */
public record LaterTransforms(Map<String, String> connector) {

    private static final String KAFKA = "(org\\.apache\\.kafka\\.connect\\.transforms\\.)?";
    private static final String DEBEZIUM = "(io\\.debezium\\.transforms\\.([a-z]+\\.)?)?";
    private static final Pattern ROUTER = Pattern.compile("(io\\.outboxcdc\\.router\\.)?OutboxRouter");
    private static final Pattern MASKS = Pattern.compile(KAFKA + "(Mask|Replace|Extract)Field\\$Value");
    private static final Pattern MASKS_KEY = Pattern.compile(KAFKA + "(Mask|Replace|Extract)Field\\$Key");
    private static final Pattern DROPS_HEADERS = Pattern.compile(KAFKA + "DropHeaders");
    private static final Pattern RENAMES =
            Pattern.compile(KAFKA + "(Regex|Timestamp)Router|" + DEBEZIUM + "(ByLogicalTable|ToLogicalTopic)Router");
    private static final Pattern HARMLESS = Pattern.compile(
            KAFKA
                    + "(Filter|InsertHeader|DropHeaders|ValueToKey|\\w+\\$Key"
                    + "|(Cast|Flatten|HeaderFrom|HoistField|InsertField|SetSchemaMetadata|TimestampConverter)\\$Value)|"
                    + DEBEZIUM
                    + "(ActivateTracingSpan|ExtractNewRecordState|Filter|HeaderToValue|OpenLineage|PartitionRouting|TimezoneConverter)");

    /** Whether one may remove or mask any part of an event. */
    public boolean mayMask() {
        return !masking().equals(Masking.NONE);
    }

    /** What they may remove or mask. */
    public Masking masking() {
        boolean unknown = others().anyMatch(type ->
                !RENAMES.matcher(type).matches() && !MASKS.matcher(type).matches());
        return new Masking(
                unknown || ofType(MASKS).findAny().isPresent(),
                unknown || ofType(MASKS_KEY).findAny().isPresent(),
                ofType(DROPS_HEADERS)
                        .flatMap(alias -> list("transforms." + alias + ".headers"))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    /** Whether one may change the topic. */
    public boolean mayRename() {
        return others().anyMatch(type -> !MASKS.matcher(type).matches());
    }

    private Stream<String> others() {
        return aliases()
                .map(this::type)
                .filter(ROUTER.asMatchPredicate()
                        .or(HARMLESS.asMatchPredicate())
                        .negate());
    }

    private Stream<String> ofType(Pattern types) {
        return aliases().filter(alias -> types.matcher(type(alias)).matches());
    }

    private Stream<String> aliases() {
        return list("transforms")
                .dropWhile(alias -> !ROUTER.matcher(type(alias)).matches());
    }

    private String type(String alias) {
        return text("transforms." + alias + ".type");
    }

    private Stream<String> list(String key) {
        return Stream.of(text(key).split(",", -1)).map(String::strip).filter(entry -> !entry.isEmpty());
    }

    private String text(String key) {
        return Objects.toString(connector.get(key), "").strip();
    }
}
