package io.outboxcdc.pipeline.check;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.model.Pipeline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;

/** The shipped connector configuration, which has no findings, with changes. */
final class Shipped {

    private Shipped() {}

    /** Each change is {@code key=value}; a leading dot stands for the router's prefix. */
    static Pipeline with(String... changes) {
        Map<String, String> settings = read(Path.of("..", "connector-configs", "outbox-connector.json"));
        for (String change : changes) {
            String[] pair = change.replaceFirst("^\\.", "transforms.outbox.").split("=", 2);
            settings.put(pair[0], pair[1]);
        }
        return Pipeline.of(settings);
    }

    static Map<String, String> read(Path file) {
        try {
            return new ObjectMapper().readValue(file.toFile(), new TypeReference<Map<String, String>>() {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
