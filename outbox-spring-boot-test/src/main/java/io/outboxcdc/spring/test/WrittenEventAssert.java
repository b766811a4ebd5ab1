package io.outboxcdc.spring.test;

import org.assertj.core.api.AbstractObjectAssert;
import org.json.JSONException;
import org.skyscreamer.jsonassert.JSONAssert;
import org.skyscreamer.jsonassert.JSONCompareMode;

import static org.assertj.core.api.Assertions.assertThat;

/** AssertJ assertions on one event. */
public final class WrittenEventAssert extends AbstractObjectAssert<WrittenEventAssert, WrittenEvent> {

    /** Starts assertions on an event from {@link OutboxEvents#all()}. */
    public WrittenEventAssert(WrittenEvent event) {
        super(event, WrittenEventAssert.class);
    }

    /** Asserts the aggregate's type and the string form of its id. */
    public WrittenEventAssert hasAggregate(String type, Object id) {
        assertThat(actual.aggregateType()).as("aggregate type").isEqualTo(type);
        assertThat(actual.aggregateId()).as("aggregate id").isEqualTo(id.toString());
        return this;
    }

    /** Asserts that the payload is this JSON, ignoring whitespace and the order of fields. */
    public WrittenEventAssert hasPayload(String json) {
        return comparePayload(json, JSONCompareMode.STRICT);
    }

    /** As {@link #hasPayload}, but allows additional fields and any order in arrays. */
    public WrittenEventAssert hasPayloadContaining(String json) {
        return comparePayload(json, JSONCompareMode.LENIENT);
    }

    /** Asserts that a header has the string form of {@code value}. */
    public WrittenEventAssert hasHeader(String name, Object value) {
        assertThat(actual.headers()).as("headers").containsEntry(name, value.toString());
        return this;
    }

    private WrittenEventAssert comparePayload(String json, JSONCompareMode mode) {
        try {
            JSONAssert.assertEquals(json, actual.payload(), mode);
            return this;
        } catch (JSONException e) {
            throw new AssertionError("Cannot compare " + actual.payload() + " with " + json + " as JSON.", e);
        }
    }
}
