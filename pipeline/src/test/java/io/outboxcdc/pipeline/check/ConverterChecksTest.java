package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

class ConverterChecksTest {

    private static final String STOCK = "connector.class=io.debezium.connector.postgresql.PostgresConnector ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            value.converter=ByteArrayConverter                                                   | WARNING | ERROR ERROR
            value.converter=BinaryData heartbeat.interval.ms=0                                   | WARNING | ERROR WARNING
            key.converter=LongConverter                                                          | WARNING | ERROR
            key.converter=LongConverter provide.transaction.metadata=true                        | ERROR   | ERROR
            value.converter=BinaryData value.converter.delegate.converter.type=a.Json            | ''      | ''
            header.converter=BinaryData header.converter.delegate.converter.type=a.Json          | ERROR   | ERROR
            value.converter=CloudEventsConverter                                                 | ERROR   | ERROR ERROR
            value.converter=AvroConverter value.converter.schema.registry.url=u                  | ''      | WARNING
            value.converter.apicurio.registry.auto-register= value.converter=AvroConverter \
                value.converter.apicurio.registry.url=u                                          | WARNING | WARNING
            value.converter=CloudEvents value.converter.metadata.source=header header.converter=Json \
                transforms=copy,outbox .table.expand.json.payload=true                           | ''      | ERROR
            transforms.t.type=a.HoistField$Value transforms=outbox,t                             | ''      | ERROR
            transforms.t.type=a.HoistField$Value transforms=t,outbox                             | ''      | ''
            transforms.t.type=a.HoistField$Value transforms=outbox,t .on.invalid.event=fail      | ''      | ''
            transforms.t.type=a.HoistField$Value transforms=outbox,t transforms.t.predicate=p \
                predicates.p.type=a.TopicNameMatches predicates.p.pattern=outbox.event.*         | ''      | INFO
            transforms.t.type=a.RegexRouter transforms=outbox,t                                  | ''      | ''
            transforms.t.type=a.Custom transforms=outbox,t                                       | ''      | WARNING
            transforms.t.type=a.DropHeaders transforms=outbox,t transforms.t.headers=tenant      | ''      | ''
            transforms.t.type=a.DropHeaders transforms=outbox,t transforms.t.headers=id          | ''      | ERROR
            """)
    void theFindingsOnTheFirstSettingDependOnTheConnectorClass(String settings, String ours, String stock) {
        String code = settings.split("=", 2)[0];

        assertThat(severities(pipeline(settings), Facts.none("outbox"), code)).isEqualTo(ours);
        assertThat(severities(pipeline(STOCK + settings), Facts.none("outbox"), code))
                .isEqualTo(stock);
    }

    @Test
    void aRunningConnectorStaysDeployable() {
        Pipeline running = pipeline(STOCK + "value.converter=ByteArray heartbeat.interval.ms=0");
        Facts facts = new Facts(
                "outbox",
                List.of(ConnectorFacts.assumed("outbox", running.settings().raw())),
                Optional.empty(),
                Optional.empty());

        assertThat(severities(running, facts, "value.converter")).isEqualTo("WARNING");
    }

    @ParameterizedTest
    @CsvSource({"Long, bigint, 0", "Long, text, 1", "Integer, bigint, 1", "BinaryData, text, 1", "Avro, text, 0"})
    void aKeyConverterHasToTakeTheColumnsType(String converter, String type, int errors) {
        Findings out = new Findings(new ArrayList<>(), "table outbox");

        ConverterChecks.column(pipeline("key.converter=" + converter), "key", type, out);

        assertThat(out.all()).hasSize(errors).allMatch(Problem::blocksDeployment);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key.converter=JsonConverter", "key.converter="})
    void theAdviceForDeployedKeysSaysThatAggregatesWouldMove(String setting) {
        Pipeline running = pipeline(setting);
        Facts facts = new Facts(
                "outbox",
                List.of(ConnectorFacts.assumed("outbox", running.settings().raw())),
                Optional.empty(),
                Optional.empty());

        assertThat(Checks.run(running, facts))
                .anyMatch(finding ->
                        finding.code().equals("key.converter") && finding.fix().contains("other partitions"));
    }

    private static Pipeline pipeline(String settings) {
        return Shipped.with(settings.split(" +", -1));
    }

    private static String severities(Pipeline pipeline, Facts facts, String code) {
        Findings out = new Findings(new ArrayList<>(), "connector outbox");
        ConverterChecks.run(pipeline, facts, out);
        return out.all().stream()
                .filter(finding -> finding.code().equals(code))
                .map(finding -> finding.level().name())
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
