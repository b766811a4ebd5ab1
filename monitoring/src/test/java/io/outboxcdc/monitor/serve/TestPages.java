package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.monitor.serve.Histories.ChartRange;

import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The page's data, for the tests of other packages. */
public final class TestPages {

    private TestPages() {}

    /** The first pipeline's row. */
    public static JsonNode overview(View view) {
        PageJson page = new PageJson(view, ChartRange.HOUR, Optional.empty(), UnaryOperator.identity());
        return StatusJson.JSON.valueToTree(
                page.detail(Instant.EPOCH, false).overview().getFirst());
    }
}
