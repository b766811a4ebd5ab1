package io.outboxcdc.client.outbox;

import tools.jackson.databind.json.JsonMapper;

/** The default writer when only Jackson 3 is on the class path. */
final class Jackson3Json implements JsonWriter {

    private final JsonMapper mapper = JsonMapper.builder().findAndAddModules().build();

    @Override
    public String write(Object object) {
        return mapper.writeValueAsString(object);
    }
}
