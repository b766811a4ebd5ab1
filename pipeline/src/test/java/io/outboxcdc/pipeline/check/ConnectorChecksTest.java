package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

class ConnectorChecksTest {

    private static final String FAR_ROUTE = ".route.topic.replacement=far.${routedByValue}";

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
                        running("far", "database.hostname=other", "topic.prefix=far", FAR_ROUTE)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "database.hostname=other, .route.topic.regex=(?<routedByValue>.*), true",
        "database.hostname=other, .route.topic.allow.list=order, true",
        "database.dbname=other, .route.topic.replacement=outbox.event.all, true",
        "database.hostname=other, .route.topic.replacement=${routedByValue}, false",
        "database.hostname=other, producer.override.bootstrap.servers=far:9092, false",
        "database.hostname=${env:HOST}, .route.topic.allow.list=order, false",
        "database.hostname=${env:HOST}, slot.name=outbox, true",
        "publication.name=shard, .route.topic.regex=(?<routedByValue>.*), false"
    })
    void anotherDatabasesTopicsAreRefusedUnlessTheyAreAlreadyShared(String source, String route, boolean refused) {
        String[] address = {"database.hostname=shop", "database.port=5432", "database.dbname=shop"};
        ConnectorFacts other =
                running("far", address[0], address[1], address[2], "slot.name=far", "topic.prefix=far", source, route);

        assertThat(findings(Shipped.with(address), other))
                .filteredOn(Problem::blocksDeployment)
                .extracting(Problem::code)
                .isEqualTo(refused ? List.of("route.topic.replacement") : List.of());
        assertThat(findings(Shipped.with(address), other, running("outbox", address)))
                .allMatch(finding -> finding.level() == Problem.Level.INFO);
    }

    @Test
    void debeziumsUnsafeDefaultsAreRefusedUnlessTheyAlreadyApply() {
        Map<String, String> stock = Shipped.tuned();
        stock.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        stock.remove("snapshot.mode");

        assertThat(findings(Pipeline.of(stock), running("outbox")))
                .filteredOn(Problem::blocksDeployment)
                .extracting(Problem::code)
                .contains("snapshot.mode", "event.converting.failure.handling.mode", "publication.autocreate.mode");
        assertThat(findings(Pipeline.of(stock), ConnectorFacts.assumed("outbox", stock)))
                .filteredOn(Problem::blocksDeployment)
                .extracting(Problem::code)
                .doesNotContain("event.converting.failure.handling.mode", "publication.autocreate.mode");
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
                .extracting(Problem::code, Problem::blocksDeployment)
                .containsExactly(tuple("CONNECTOR_NAME_TAKEN", true));
        assertThat(findings(Shipped.with("database.dbname=shop", "database.hostname=standby"), shop))
                .noneMatch(Problem::blocksDeployment);
    }

    @Test
    void aDeployedSecretOrWireFormatDoesNotBlockAChangeButDataLossDoes() {
        String[] settings = {"database.password=x", "key.converter=JsonConverter", "errors.tolerance=all"};

        assertThat(findings(Shipped.with(settings), running("outbox", settings)))
                .hasSize(3)
                .filteredOn(Problem::blocksDeployment)
                .extracting(Problem::code)
                .containsExactly("errors.tolerance");
    }

    private static ConnectorFacts running(String name, String... changes) {
        return ConnectorFacts.assumed(name, Shipped.with(changes).settings().raw());
    }

    private static List<Problem> findings(Pipeline pipeline, ConnectorFacts... deployed) {
        return Checks.run(pipeline, new Facts("outbox", List.of(deployed), Optional.empty(), Optional.empty()));
    }
}
