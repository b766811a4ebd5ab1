package io.outboxcdc.admin.check;

import io.outboxcdc.admin.check.Facts.Connector;
import io.outboxcdc.admin.model.Pipeline;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectorChecksTest {

    @Test
    void aSecondConnectorOnTheSlotOfARunningOneIsRefused() {
        assertThat(findings(Shipped.with(), running("old")))
                .singleElement()
                .asString()
                .contains("[SLOT_SHARED]", "connector old", "slot outbox");
    }

    @Test
    void itselfAStoppedConnectorAndOneOnAnotherServerDoNotConflict() {
        assertThat(findings(
                        Shipped.with(),
                        running("outbox"),
                        new Connector("old", "STOPPED", "", Shipped.with()),
                        running("far", "database.hostname=other", "topic.prefix=far")))
                .isEmpty();
    }

    private static Connector running(String name, String... changes) {
        return new Connector(name, "RUNNING", "", Shipped.with(changes));
    }

    private static List<Finding> findings(Pipeline pipeline, Connector... deployed) {
        return Checks.run(pipeline, new Facts("outbox", List.of(deployed), Optional.empty(), Optional.empty()));
    }
}
