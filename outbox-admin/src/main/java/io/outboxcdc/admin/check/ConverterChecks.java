package io.outboxcdc.admin.check;

import io.outboxcdc.admin.model.ConverterKind;
import io.outboxcdc.admin.model.Pipeline;

import java.util.EnumSet;
import java.util.List;

/** Whether the converters write what the router produces: text or bytes unchanged, unless it builds structures. */
final class ConverterChecks {

    private static final String OURS = "Use io.outboxcdc.router.OutboxConverter.";

    private ConverterChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        decimals(pipeline, out);
        for (String part : List.of("key", "value", "header")) {
            String key = part + ".converter";
            ConverterKind converter = pipeline.converter(part);
            boolean header = part.equals("header");
            if (quotes(pipeline, part)) {
                String fix = header ? "Use org.apache.kafka.connect.storage.StringConverter." : OURS;
                // Consumers of a deployed connector already expect the quotes.
                boolean established = facts.isDeployedWith(deployed -> quotes(deployed, part));
                out.errorIf(!established, key, "JsonConverter writes quotes around each " + part, fix);
            } else if (converter == ConverterKind.WORKER_DEFAULT && !header) {
                out.warn(key, "no " + key + ": the worker's default applies, which usually quotes text", OURS);
            } else if (converter == ConverterKind.BYTES && !header && pipeline.sendsHeartbeats()) {
                out.error(key, "with ByteArrayConverter the first heartbeat stops the task", OURS);
            } else if (converter == ConverterKind.STRING && part.equals("value") && pipeline.sendsHeartbeats()) {
                out.warn(key, "StringConverter writes heartbeats as Struct{...}", OURS);
            }
        }
    }

    /** Checks the converter of a record's {@code part} against the type of the column that fills it. */
    static void column(Pipeline pipeline, String part, String type, Findings out) {
        boolean bytes = type.equals("bytea")
                && pipeline.settings().keyword("binary.handling.mode", "bytes").equals("bytes");
        String found = "the record " + part + " of " + out.object() + " is " + type;
        if (pipeline.converter(part) == ConverterKind.STRING && bytes) {
            out.error(part + ".converter", found + ": StringConverter writes a Java object's name instead", OURS);
        } else if (pipeline.converter(part) == ConverterKind.BYTES && !bytes) {
            out.error(part + ".converter", found + ": ByteArrayConverter fails on the first event", OURS);
        }
    }

    private static void decimals(Pipeline pipeline, Findings out) {
        String key = "value.converter.decimal.format";
        boolean json = EnumSet.of(ConverterKind.JSON, ConverterKind.OUTBOX, ConverterKind.WORKER_DEFAULT)
                .contains(pipeline.converter("value"));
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
        boolean structured =
                pipeline.routers().stream().anyMatch(router -> router.expandsPayload() || router.places("envelope"));
        return pipeline.converter(part) == ConverterKind.JSON && !(part.equals("value") && structured);
    }
}
