package io.outboxcdc.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;

/** The schema of a resource as Strimzi publishes it, in the tests of its model. */
final class StrimziSchema {

    private static final String UNKNOWN_FIELDS = "x-kubernetes-preserve-unknown-fields";

    private final Schema schema;

    private StrimziSchema(Schema schema) {
        this.schema = schema;
    }

    /** The schema in {@code crds/v1/}. */
    static StrimziSchema of(String file) throws IOException {
        try (InputStream definition = StrimziSchema.class.getResourceAsStream("/crds/v1/" + file)) {
            JsonNode schema = Resources.YAML
                    .readTree(Objects.requireNonNull(definition, file))
                    .at("/spec/versions/0/schema/openAPIV3Schema");
            refuseUnknownFields(schema);
            return new StrimziSchema(SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
                    .getSchema(schema.toString()));
        }
    }

    List<String> problems(JsonNode resource) {
        return schema.validate(resource.toString(), InputFormat.JSON).stream()
                .map(Error::toString)
                .toList();
    }

    /** A cluster drops a field that it does not know, and {@code kubectl} refuses it: a JSON schema has to say so. */
    private static void refuseUnknownFields(JsonNode schema) {
        if (schema.path("properties").isObject() && !schema.path(UNKNOWN_FIELDS).asBoolean()) {
            ((ObjectNode) schema).put("additionalProperties", false);
        }
        schema.path("properties").forEach(StrimziSchema::refuseUnknownFields);
        refuseUnknownFieldsOf(schema.path("items"));
    }

    private static void refuseUnknownFieldsOf(JsonNode items) {
        if (items.isObject()) {
            refuseUnknownFields(items);
        }
    }
}
