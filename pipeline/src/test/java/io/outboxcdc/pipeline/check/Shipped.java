package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.OutboxName;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The shipped connector configuration, which has no findings, with changes. */
final class Shipped {

    private Shipped() {}

    /** Each change is {@code key=value}; a leading dot stands for the router's prefix. */
    static Pipeline with(String... changes) {
        Map<String, String> settings = tuned();
        for (String change : changes) {
            String[] pair = change.replaceFirst("^\\.", "transforms.outbox.").split("=", 2);
            settings.put(pair[0], pair[1]);
        }
        return Pipeline.of(settings);
    }

    /** With exactly-once and tuning. It spells out what follows from {@code outbox.name}, so that a test can remove it. */
    static Map<String, String> tuned() {
        Map<String, String> settings = read(Path.of("..", ShippedConnector.FILE));
        settings.remove(OutboxName.OPTION);
        for (String addition : List.of("names", "tuned", "exactly-once")) {
            settings.putAll(
                    read(Path.of("../integration-tests/src/test/resources/connector-additions", addition + ".json")));
        }
        return settings;
    }

    static Map<String, String> read(Path file) {
        try {
            return new HashMap<>(ConnectorFile.parse(Files.readString(file)).settings());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
