package io.outboxcdc.delivery.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

import java.util.Iterator;

import static org.assertj.core.api.Assertions.assertThat;

/** Pins the JSON keys of {@code audit list}, which scripts read. */
class OpenFindingsTest {

    @Test
    void groupsAndEventsKeepTheirJsonKeys() {
        assertThat(keys(new OpenFindings.Group("missing", "", "order", 1, "", "")))
                .toIterable()
                .containsOnly("state", "reason", "aggregate_type", "events", "created_from", "created_until");
        assertThat(keys(new OpenFindings.Event("7", "missing", "order", "")))
                .toIterable()
                .containsOnly("id", "state", "aggregate_type", "created_at");
    }

    private static Iterator<String> keys(Object value) {
        return new ObjectMapper().<JsonNode>valueToTree(value).fieldNames();
    }
}
