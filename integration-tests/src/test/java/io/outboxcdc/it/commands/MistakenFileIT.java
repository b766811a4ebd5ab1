package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.sql.internal.task.OutboxName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A second team copies the shipped file, and forgets a name. */
@Tag("full")
class MistakenFileIT extends OperatedPipeline {

    private static final String TOPIC = "outbox.event.copied";

    private Map<String, String> file = Map.of();

    @BeforeEach
    void readTheFile() throws Exception {
        file = ShippedConnector.withVariables(TestHome.path(), "OUTBOX_");
    }

    @Test
    void aRenamedCopyTakesNothingFromTheFirstConnector() throws Exception {
        deployConnector();
        List<UUID> events = new ArrayList<>(List.of(deliver()));
        try {
            // This is all that Connect does for a POST under a free name. Its own topics would show what it takes.
            file.put(ConnectorVariant.ROUTER + "route.topic.replacement", "copy.${routedByValue}");
            connect().put("copy", ConnectorVariant.json(file));
            await().atMost(SOON).until(() -> {
                events.add(deliver());
                return Files.readString(pipeline.stack().connectProcess().log())
                        .contains("[task-thread-copy-0] BaseSourceTask: No previous");
            });

            stop("outbox", "outbox");
            events.add(outbox.insert(OutboxRow.of("copied").key("1")));
            await().atMost(SOON)
                    .until(() -> connect()
                                    .status("copy")
                                    .filter(status -> status.hasFailed())
                                    .isPresent()
                            || !topics.records("copy.copied").isEmpty());
            assertThat(topics.records("copy.copied")).isEmpty();
            run(0, "resume --connector outbox");
            events.add(deliver());
        } finally {
            connect().delete("copy");
        }
        events.add(deliver());

        assertThat(topics.idsOf(TOPIC)).isEqualTo(events);
        assertThat(topics.records("copy.copied")).isEmpty();
    }

    @Test
    void aMissingOrWrongOutboxNameIsTheOnlyFinding(@TempDir Path folder) throws Exception {
        file.put("database.dbname", pipeline.stack().postgres().database());
        for (String name : List.of("billing", "")) {
            file.put(OutboxName.OPTION, name);
            file.values().remove("");
            Path saved = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(file));

            assertThat(run(1, "deploy --connector second " + saved).everything())
                    .containsOnlyOnce("To do:")
                    .contains("[outbox.name]");
        }
        assertThat(new ConnectClient(pipeline.stack().connectUrl(), Optional.empty(), Optional.empty(), SOON)
                        .validate("second", file)
                        .findValues("errors")
                        .toString())
                .contains(OutboxName.OPTION);
    }

    private static UUID deliver() throws Exception {
        return delivered(OutboxRow.of("copied").key("1"));
    }
}
