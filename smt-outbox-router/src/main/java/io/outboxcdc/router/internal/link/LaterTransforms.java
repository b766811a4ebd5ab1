package io.outboxcdc.router.internal.link;

import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the transforms after a connector's first router may do to an event. An unknown transform may do anything. */
public record LaterTransforms(Map<String, String> connector) {

    private static final String KAFKA = "(org\\.apache\\.kafka\\.connect\\.transforms\\.)?";
    private static final String DEBEZIUM = "(io\\.debezium\\.transforms\\.([a-z]+\\.)?)?";
    private static final Pattern ROUTER = Pattern.compile("(io\\.outboxcdc\\.router\\.)?OutboxRouter");
    private static final Pattern MASKS = Pattern.compile(KAFKA + "(Mask|Replace|Extract)Field\\$Value");
    private static final Pattern RENAMES =
            Pattern.compile(KAFKA + "(Regex|Timestamp)Router|" + DEBEZIUM + "(ByLogicalTable|ToLogicalTopic)Router");
    private static final Pattern HARMLESS = Pattern.compile(
            KAFKA
                    + "(Filter|InsertHeader|DropHeaders|ValueToKey|\\w+\\$Key"
                    + "|(Cast|Flatten|HeaderFrom|HoistField|InsertField|SetSchemaMetadata|TimestampConverter)\\$Value)|"
                    + DEBEZIUM
                    + "(ActivateTracingSpan|ExtractNewRecordState|Filter|HeaderToValue|OpenLineage|PartitionRouting|TimezoneConverter)");

    /** Whether one may remove or mask a part of the value. */
    public boolean mayMask() {
        return others().anyMatch(type -> !RENAMES.matcher(type).matches());
    }

    /** Whether one may change the topic. */
    public boolean mayRename() {
        return others().anyMatch(type -> !MASKS.matcher(type).matches());
    }

    private Stream<String> others() {
        return Stream.of(text("transforms").split(",", -1))
                .map(alias -> text("transforms." + alias.strip() + ".type"))
                .dropWhile(ROUTER.asMatchPredicate().negate())
                .filter(ROUTER.asMatchPredicate()
                        .or(HARMLESS.asMatchPredicate())
                        .negate());
    }

    private String text(String key) {
        return Objects.toString(connector.get(key), "").strip();
    }
}
