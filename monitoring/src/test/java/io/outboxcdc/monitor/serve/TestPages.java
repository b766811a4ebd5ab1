package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/** The page's data, for the tests of other packages. */
public final class TestPages {

    private TestPages() {}

    /** The first pipeline's row. */
    public static JsonNode overview(View view) {
        ArrayNode rows = JsonNodeFactory.instance.arrayNode();
        new PipelineRows(view).addTo(rows);
        return rows.required(0);
    }
}
