package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.check.finding.Finding;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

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
                        new ConnectorFacts(
                                "old",
                                "",
                                new ReportedState("old", RunState.STOPPED, "", List.of()),
                                Shipped.with().settings().raw(),
                                Reading.known(Optional.empty())),
                        running("far", "database.hostname=other", "topic.prefix=far")))
                .isEmpty();
    }

    @Test
    void twoConnectorsMustNotShareATopicPrefix() {
        assertThat(findings(Shipped.with(), running("billing", "slot.name=billing")))
                .singleElement()
                .asString()
                .contains("[TOPIC_PREFIX_SHARED]", "billing");
    }

    @Test
    void anotherServiceMayNotReplaceAConnectorButAFailoverMayMoveIt() {
        ConnectorFacts shop = running("outbox", "database.dbname=shop");

        assertThat(findings(Shipped.with("database.dbname=billing"), shop))
                .extracting(Finding::code, Finding::blocksDeployment)
                .containsExactly(tuple("CONNECTOR_NAME_TAKEN", true));
        assertThat(findings(Shipped.with("database.dbname=shop", "database.hostname=standby"), shop))
                .noneMatch(Finding::blocksDeployment);
    }

    @Test
    void aDeployedSecretOrWireFormatDoesNotBlockAChangeButDataLossDoes() {
        String[] settings = {"database.password=x", "key.converter=JsonConverter", "errors.tolerance=all"};

        assertThat(findings(Shipped.with(settings), running("outbox", settings)))
                .hasSize(3)
                .filteredOn(Finding::blocksDeployment)
                .extracting(Finding::code)
                .containsExactly("errors.tolerance");
    }

    private static ConnectorFacts running(String name, String... changes) {
        return ConnectorFacts.assumed(name, Shipped.with(changes).settings().raw());
    }

    private static List<Finding> findings(Pipeline pipeline, ConnectorFacts... deployed) {
        return Checks.run(pipeline, new Facts("outbox", List.of(deployed), Optional.empty(), Optional.empty()));
    }
}
