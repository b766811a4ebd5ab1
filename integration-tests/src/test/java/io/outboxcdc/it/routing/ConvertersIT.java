package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** Kafka's and Debezium's converters and transforms on a real worker. The router's ConverterMatrixTest has all combinations. */
@Tag("full")
class ConvertersIT extends OperatedPipeline {

    private static final String PAYLOAD = "{\"n\": \"confidential ü\"}";

    @AfterEach
    void noRowWasLogged() {
        StackReset.removeConnectors(pipeline.stack().connect());
        assertThat(pipeline.stack().connectProcess().log()).content().doesNotContain("confidential");
    }

    @Test
    @Tag("smoke")
    void aLetterPassesByteArrayConverter() throws Exception {
        aLetterIsRebuiltIntoTheSameEvent(
                "bytes", "bytea", "value.converter=org.apache.kafka.connect.converters.ByteArrayConverter");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            undelegated | bytea | value.converter=BinaryDataConverter heartbeat.interval.ms=0
            quoted      | jsonb | key.converter=JsonConverter value.converter=JsonConverter header.converter=JsonConverter
            hoisted     | jsonb | transforms=outbox,t transforms.t.type=org.apache.kafka.connect.transforms.HoistField$Value \
                                  transforms.t.field=data
            """)
    void aLetterIsRebuiltIntoTheSameEvent(String name, String type, String settings) throws Exception {
        new ConvertedOutbox(pipeline.stack(), topics, name)
                .withDeadLetters()
                .start(type, settings)
                .assertRebuildsALetter(PAYLOAD);
    }

    @ParameterizedTest
    @CsvSource({"shipped, io.outboxcdc.router.OutboxConverter", "guarded, JsonConverter"})
    void binaryColumnsInHeadersAreWrittenAsTheirValues(String name, String converter) throws Exception {
        ConvertedOutbox binary = new ConvertedOutbox(pipeline.stack(), topics, name).withDeadLetters();
        ConnectorVariant connector = binary.connector("value.converter=" + converter)
                .with(
                        ConnectorVariant.ROUTER + "table.fields.additional.placement",
                        "hash:header,flags:header,price:header");
        connector.createTable(outbox, "jsonb");
        outbox.execute("ALTER TABLE " + name
                + " ADD hash bytea DEFAULT '\\x00ff', ADD flags bit(3) DEFAULT '101', ADD price numeric DEFAULT 19.90");
        connector.deploy(connect());

        UUID id = binary.insert("a", PAYLOAD);

        assertThat(Topics.headers(binary.await(binary.events(), id)))
                .contains("hash=\\x00ff", "flags=\\x05", "price=19.90");
    }

    @Test
    void anEventThatATransformRejectsBecomesALetterInTheRenamedTopic() throws Exception {
        ConvertedOutbox cast = new ConvertedOutbox(pipeline.stack(), topics, "casts")
                .withDeadLetters()
                .start("jsonb", """
                transforms=outbox,cast,rename transforms.outbox.table.expand.json.payload=true
                transforms.cast.type=org.apache.kafka.connect.transforms.Cast$Value transforms.cast.spec=n:int32
                transforms.rename.type=org.apache.kafka.connect.transforms.RegexRouter
                transforms.rename.regex=(.*) transforms.rename.replacement=eu.$1""");

        UUID bad = cast.insert("a", PAYLOAD);
        UUID good = cast.insert("b", "{\"n\": \"7\"}");

        assertThat(cast.await("eu." + cast.events(), good).value()).asString().isEqualTo("{\"n\":7}");
        assertThat(Topics.headers(cast.await("eu." + cast.letters(), bad)))
                .contains("outbox.error.reason=TRANSFORM_FAILED");
        assertThat(topics.idsOf("eu." + cast.events())).containsExactly(good);
    }

    @Test
    void aRejectedEventHoldsItsAggregateEvenIfAFollowerIsFilteredOut() throws Exception {
        ConvertedOutbox held = new ConvertedOutbox(pipeline.stack(), topics, "outbox");
        outbox.dropAllChecks();
        held.connector("""
                transforms=outbox,filter,cast transforms.outbox.route.tombstone.on.empty.payload=true
                transforms.filter.type=org.apache.kafka.connect.transforms.Filter transforms.filter.predicate=empty
                predicates=empty predicates.empty.type=org.apache.kafka.connect.transforms.predicates.RecordIsTombstone
                transforms.cast.type=org.apache.kafka.connect.transforms.Cast$Value transforms.cast.spec=int32""").deploy(pipeline.stack().connect());
        UUID rejected = UUID.randomUUID();
        UUID follower = UUID.randomUUID();
        outbox.execute(held.insertSql(rejected, "a", PAYLOAD)
                + held.insertSql(follower, "a", "2")
                + "INSERT INTO outbox (aggregate_type, aggregate_id) VALUES ('outbox', 'a')");
        UUID other = held.insert("b", "0");
        held.await(held.events(), other);
        assertThat(topics.idsOf(held.events())).containsExactly(other);

        held.rebuild(rejected, "--set payload=1");
        held.await(held.events(), follower);
        UUID later = held.insert("a", "3");
        held.await(held.events(), later);

        assertThat(topics.idsOf(held.events())).hasSize(4).containsSubsequence(rejected, follower, later);
        assertThat(topics.idsOf(held.letters())).containsExactly(rejected);
    }

    @Test
    void cloudEventsConverterGetsItsMetadataAndDoesNotEmptyALetter() throws Exception {
        ConvertedOutbox cloud = new ConvertedOutbox(pipeline.stack(), topics, "cloud")
                .withDeadLetters()
                .start("jsonb", """
                heartbeat.interval.ms=0 header.converter=JsonConverter
                value.converter=CloudEventsConverter
                transforms=copy,outbox transforms.copy.type=org.apache.kafka.connect.transforms.HeaderFrom$Value
                transforms.copy.fields=source,op,transaction transforms.copy.headers=source,op,transaction transforms.copy.operation=copy
                value.converter.metadata.source=header,id:header,type:header,traceparent:generate,dataSchemaName:generate
                transforms.outbox.table.expand.json.payload=true transforms.outbox.event.type.header=type""");

        UUID id = cloud.insert("", PAYLOAD);
        cloud.await(cloud.letters(), id);

        assertThat(JSON.readTree(cloud.rebuild(id, "--set aggregate_id=a").value())
                        .at("/data/payload"))
                .isEqualTo(JSON.readTree(PAYLOAD));
    }

    @Test
    void aConverterThatFitsNoRowFailsTheTaskAndLosesNothingEvenIfErrorsAreTolerated() throws Exception {
        ConvertedOutbox unfit = new ConvertedOutbox(pipeline.stack(), topics, "unfit")
                .withDeadLetters()
                .start(
                        "jsonb",
                        "value.converter=BinaryDataConverter errors.tolerance=all accept.unsafe.settings=errors.tolerance");

        UUID id = unfit.insert("a", PAYLOAD);

        assertThat(unfit.awaitFailure())
                .contains("OUTPUT_MISCONFIGURED", "value.converter")
                .doesNotContain("confidential");
        pipeline.stack().connect().put("unfit", unfit.connector("").json());
        topics.await(unfit.events(), id, SOON);
        assertThat(topics.records(unfit.letters())).isEmpty();
    }
}
