package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.ConverterKind;
import io.outboxcdc.pipeline.model.Pipeline;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;

/** Whether the converters write what the router produces: text or bytes unchanged, unless it builds structures. */
final class ConverterChecks {

    private static final String OURS = "Use io.outboxcdc.router.OutboxConverter.";

    /** The column types that each of Kafka's scalar converters takes. */
    private static final Map<String, String> SCALAR_TYPES = Map.of(
            "BooleanConverter",
            "bool(ean)?",
            "ShortConverter",
            "smallint|int2",
            "IntegerConverter",
            "integer|int4|date",
            "LongConverter",
            "bigint|int8|oid|time.*",
            "FloatConverter",
            "real|float4",
            "DoubleConverter",
            "double precision|float8|numeric.*");

    private ConverterChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        decimals(pipeline, out);
        cloudEvents(pipeline, out);
        registration(pipeline, out);
        UnguardedOutputChecks.run(pipeline, facts, out);
        for (String part : List.of("key", "value", "header")) {
            String key = part + ".converter";
            ConverterKind converter = pipeline.converter(part);
            boolean header = part.equals("header");
            if (quotes(pipeline, part)) {
                String fix = header ? "Use org.apache.kafka.connect.storage.StringConverter." : OURS;
                // This is only a warning for a deployed connector, whose consumers already expect the quotes.
                boolean established = facts.isDeployedWith(deployed -> quotes(deployed, part));
                out.errorIf(
                        !established,
                        key,
                        "JsonConverter writes quotes around each " + part,
                        established ? withCost(part, fix) : fix);
            } else if (converter == ConverterKind.WORKER_DEFAULT && !header) {
                boolean established = facts.isDeployedWith(deployed -> deployed.converter(part) == converter);
                out.warn(
                        key,
                        "no " + key + ": the worker's default applies, which usually quotes text",
                        established ? withCost(part, OURS) : OURS);
            } else if (rejectsText(pipeline, part)) {
                singleType(pipeline, part, facts, out);
            } else if (converter == ConverterKind.STRING && part.equals("value") && pipeline.sendsHeartbeats()) {
                out.warn(key, "StringConverter writes heartbeats as Struct{...}", OURS);
            }
        }
    }

    /** The advice for a deployed pipeline, whose consumers rely on its present records. */
    private static String withCost(String part, String fix) {
        String cost = part.equals("key")
                ? "another converter changes the keys' bytes, so aggregates move to other partitions and their events can be consumed out of order."
                : "another converter changes each " + part + " that they receive.";
        return "Keep it while the topics have consumers: " + cost + " For new topics: " + fix;
    }

    /** Checks the converter of a record's {@code part} against the type of the column that fills it. */
    static void column(Pipeline pipeline, String part, String type, Findings out) {
        boolean bytes = type.equals("bytea")
                && pipeline.settings().keyword("binary.handling.mode", "bytes").equals("bytes");
        String found = "the record " + part + " of " + out.object() + " is " + type;
        boolean header = part.equals("header");
        String fix = header ? "Use org.apache.kafka.connect.storage.SimpleHeaderConverter." : OURS;
        // OutboxConnector formats binary headers for StringConverter.
        if (pipeline.converter(part) == ConverterKind.STRING && bytes && !(header && guarded(pipeline))) {
            out.error(part + ".converter", found + ": StringConverter writes a Java object's name instead", fix);
        } else if (takesOnlyBytes(pipeline, part) ? !bytes : isOtherScalar(pipeline, part, type)) {
            // A later transform can change the type.
            out.errorIf(
                    !hasLaterTransforms(pipeline),
                    part + ".converter",
                    found + ": " + name(pipeline, part) + " fails on the first event",
                    fix);
        }
    }

    /** Checks a column that a placement copies into a header. */
    static void placedHeader(Pipeline pipeline, String header, String type, Findings out) {
        boolean bytes = type.matches("bytea(\\[])?")
                && pipeline.settings().keyword("binary.handling.mode", "bytes").equals("bytes");
        if ((bytes || type.matches("bit( varying)?"))
                && pipeline.converter("header") == ConverterKind.STRING
                && !guarded(pipeline)) {
            out.warn(
                    "header.converter",
                    "header " + header + " of " + out.object() + " is " + type
                            + ": StringConverter writes bytes as a Java object's name",
                    "Use OutboxConnector, or org.apache.kafka.connect.storage.SimpleHeaderConverter.");
        }
    }

    /** The simple class name, also where the setting is an alias. */
    static String name(Pipeline pipeline, String part) {
        return pipeline.settings().plugin(part + ".converter").replaceFirst("(Converter)?$", "Converter");
    }

    static boolean rejectsText(Pipeline pipeline, String part) {
        return takesOnlyBytes(pipeline, part) || SCALAR_TYPES.containsKey(name(pipeline, part));
    }

    static boolean writesCloudEvents(Pipeline pipeline) {
        return name(pipeline, "value").equals("CloudEventsConverter");
    }

    /** Whether the converter accepts only bytes. Debezium's two converters pass other data to a delegate, except in headers. */
    private static boolean takesOnlyBytes(Pipeline pipeline, String part) {
        String key = part + ".converter";
        boolean delegates = !part.equals("header")
                && !pipeline.settings().keyword(key, "").startsWith("org.apache.")
                && pipeline.settings().text(key + ".delegate.converter.type").isPresent();
        return name(pipeline, part).matches("(ByteArray|BinaryData)Converter") && !delegates;
    }

    private static boolean isOtherScalar(Pipeline pipeline, String part, String type) {
        return !type.matches(SCALAR_TYPES.getOrDefault(name(pipeline, part), ".*"))
                && !(part.equals("value") && structured(pipeline));
    }

    private static boolean guarded(Pipeline pipeline) {
        return pipeline.usesOutboxConnector() && pipeline.routers().stream().anyMatch(router -> !router.stock());
    }

    private static boolean hasLaterTransforms(Pipeline pipeline) {
        List<String> aliases = pipeline.settings().list("transforms");
        return !aliases.isEmpty()
                && pipeline.routers().stream()
                        .noneMatch(router -> router.alias().equals(aliases.getLast()));
    }

    private static void singleType(Pipeline pipeline, String part, Facts facts, Findings out) {
        String key = part + ".converter";
        String name = name(pipeline, part);
        boolean isNew = !facts.isDeployedWith(deployed -> rejectsText(deployed, part));
        if (part.equals("header")) {
            out.errorIf(
                    isNew,
                    key,
                    name + " fails on the first text header",
                    "Use org.apache.kafka.connect.storage.StringConverter.");
        } else if (pipeline.sendsHeartbeats() && !guarded(pipeline)) {
            out.error(key, "with " + name + " the first heartbeat stops the task", OURS);
        } else if (pipeline.settings().flag("provide.transaction.metadata", false)) {
            out.errorIf(!hasLaterTransforms(pipeline), key, name + " fails on the first transaction record", OURS);
        } else if (part.equals("value") && pipeline.routers().stream().anyMatch(router -> router.places("envelope"))) {
            out.errorIf(!hasLaterTransforms(pipeline), key, name + " cannot write an envelope", OURS);
        } else if (isNew
                && facts.database().map(catalog -> catalog.tables().isEmpty()).orElse(true)) {
            out.warn(
                    key,
                    name + " takes only one type, and no table was available to check the " + part + " against it",
                    OURS);
        }
    }

    private static void cloudEvents(Pipeline pipeline, Findings out) {
        boolean fromHeaders = pipeline.settings()
                        .keyword("value.converter.metadata.source", "value")
                        .startsWith("header")
                && pipeline.settings().list("transforms").size() > 1;
        if (writesCloudEvents(pipeline) && !(fromHeaders && structured(pipeline))) {
            out.error(
                    "value.converter",
                    "CloudEventsConverter discards or rejects an event unless its payload is expanded, metadata.source is header, and a transform copies source and op to headers",
                    "Use io.outboxcdc.router.OutboxConverter with the router's cloudevents.headers=true.");
        }
    }

    private static void registration(Pipeline pipeline, Findings out) {
        for (String prefix : List.of("key.converter.apicurio.registry.", "value.converter.apicurio.registry.")) {
            String key = prefix + "auto-register";
            if (pipeline.settings().text(prefix + "url").isPresent()
                    && pipeline.settings().text(key).isEmpty()) {
                out.warn(
                        key,
                        "Apicurio registers no schema by default, so it rejects every event whose schema is not registered",
                        "Set " + key + " to true, or to false if you register the schemas yourself.");
            }
        }
    }

    private static void decimals(Pipeline pipeline, Findings out) {
        String key = "value.converter.decimal.format";
        boolean json =
                EnumSet.of(ConverterKind.JSON, ConverterKind.WORKER_DEFAULT).contains(pipeline.converter("value"));
        boolean exact = pipeline.routers().stream().anyMatch(router -> !router.stock() && router.expandsPayload());
        if (json && exact && !pipeline.settings().keyword(key, "base64").equals("numeric")) {
            out.warn(
                    key,
                    "an expanded number that neither a long nor a double holds exactly becomes a Decimal, which is"
                            + " written to JSON as Base64",
                    "Set " + key + "=NUMERIC next to value.converter.");
        }
    }

    private static boolean quotes(Pipeline pipeline, String part) {
        // CloudEventsConverter reads its metadata from JSON headers.
        return pipeline.converter(part) == ConverterKind.JSON
                && !(part.equals("value") && structured(pipeline))
                && !(part.equals("header") && writesCloudEvents(pipeline));
    }

    private static boolean structured(Pipeline pipeline) {
        return pipeline.routers().stream().anyMatch(router -> router.expandsPayload() || router.places("envelope"));
    }
}
