package io.outboxcdc.pipeline.connect.file;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class ConnectorFileTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    {"a": "hunter2",}            | 17 | Unexpected character ('}'
    {"a": "hunter2" /* x */,}    | 17 | (non-standard) comment
    {"a": "hunter2"} # x         | 18 | Unexpected character ('#'
    {"a": "hunter2", "a": "b"}   | 21 | Duplicate field 'a'
    {"a": 'hunter2'}             | 7  | Unexpected character (''
    {"a": “hunter2”}             | 7  | Unexpected character ('“'
    {a: "hunter2"}               | 2  | double-quote to start field name
    {"a": "hunter2\\.x"}         | 16 | character escape
    {"a": "hunter2"              | 16 | end-of-input
    {"a": "hunter2"} {}          | 18 | Trailing token
    {"a": "hunter2" "b": 1}      | 17 | expecting comma
    {"a": hunter2}               | 7  | lacks its double quotes
    """)
    void eachSyntaxMistakeIsNamedWithItsPosition(String text, int column, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectorFile.parse("\n" + text))
                .withMessageContainingAll("line 2, column " + column + ":", cause)
                .withMessageNotContaining("hunter2");
    }

    @Test
    void aPasswordThatLooksLikeAHugeNumberIsNotQuoted() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectorFile.parse("{\"a\": 1e99999999999}"))
                .withMessageContaining("double quotes")
                .withMessageNotContaining("9999");
    }

    @Test
    void deepNestingIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectorFile.parse("[".repeat(5000)))
                .withMessageContaining("nested");
    }

    @Test
    void anUnquotedNumberKeepsItsDigits() {
        assertThat(ConnectorFile.parse("{\"version\": 1.10}").settings()).containsEntry("version", "1.10");
    }

    @Test
    void theSettingsAloneAreUnderstood() {
        assertThat(ConnectorFile.parse("{\"tasks.max\": 1, \"slot.failover\": true}"))
                .isEqualTo(new ConnectorFile(Optional.empty(), Map.of("tasks.max", "1", "slot.failover", "true")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"name\": \"orders\", \"config\": {\"tasks.max\": \"1\"}}",
                "{\"config\": {\"tasks.max\": \"1\", \"name\": \"orders\"}}",
                "{\"name\": \"orders\", \"tasks.max\": \"1\"}"
            })
    void aNameIsFoundWhereverConnectTakesIt(String json) {
        assertThat(ConnectorFile.parse(json))
                .isEqualTo(new ConnectorFile(Optional.of("orders"), Map.of("tasks.max", "1")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"database.password\": hunter2}",
                "{\"database.password\": \"hunter2\", \"database.password\": \"hunter2\"}",
                "{\"database.password\": {\"value\": \"hunter2\"}}",
                "[\"hunter2\"]",
                "\"hunter2\"",
                ""
            })
    void anInvalidFileIsRefusedWithoutQuotingIt(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectorFile.parse(text))
                .satisfies(
                        refusal -> assertThat(refusal.getMessage()).isNotEmpty().doesNotContain("hunter2"));
    }

    @Test
    void strimziAndPropertiesGiveTheSettingsOfTheJsonFile() throws IOException {
        Map<String, String> settings = ShippedConnector.read(Path.of(".."));
        settings.putAll(ShippedConnector.variables("OUTBOX_"));
        settings.put("database.sslrootcert", "/mnt/database-ca/ca.crt");
        settings.put("producer.override.interceptor.classes", "");
        Properties properties = new Properties();
        properties.putAll(settings);
        StringWriter text = new StringWriter();
        properties.store(text, "a comment");

        assertThat(ConnectorFile.parse(text.toString())).isEqualTo(new ConnectorFile(Optional.empty(), settings));
        assertThat(ConnectorFile.parse(
                        Files.readString(Path.of("../connector-configs/strimzi/connectors/outbox-connector.yml"))))
                .isEqualTo(new ConnectorFile(Optional.of("outbox"), settings));
    }

    @Test
    void yamlValuesStayTextAndANullSetsNothing() {
        String yaml = "a: 1.10\nb: no\nc: 010\nd: 2026-01-05\ne: 'null'\nf: ''\ng: null\nh: ~\ni:\nj: &x 1\nk: *x";

        assertThat(ConnectorFile.parse(yaml).settings())
                .isEqualTo(Map.of(
                        "a",
                        "1.10",
                        "b",
                        "no",
                        "c",
                        "010",
                        "d",
                        "2026-01-05",
                        "e",
                        "null",
                        "f",
                        "",
                        "j",
                        "1",
                        "k",
                        "1"));
    }

    @Test
    void aManifestMayHaveOtherResourcesAndSeveralConnectors() {
        String connector = "{kind: KafkaConnector, metadata: {name: %s}, spec: {class: C, config: {v: 1.10}}}";
        String manifest = "---\nkind: Secret\n---\n" + connector.formatted("a") + "\n---\nkind: List\nitems: ["
                + connector.formatted("b") + "]\n---\n";
        Map<String, String> settings = Map.of("connector.class", "C", "v", "1.10");

        assertThat(ConnectorFile.parseAll(manifest))
                .isEqualTo(new ConnectorFile.Contents(
                        List.of(
                                new ConnectorFile(Optional.of("a"), settings),
                                new ConnectorFile(Optional.of("b"), settings)),
                        true));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectorFile.parse(manifest))
                .withMessageContaining("2 connectors");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a: 1;b: hunter2: x   | line 2
        a: hunter2;a: b      | duplicate key
        a=hunter2;a=b        | duplicate key
        a="hunter2"          | quotes
            name=;a=hunter2      | name is empty
            ```;a: hunter2       | code fence
        a: &x [hunter2, *x]  | alias
        a: 1;b: *hunter2     | line 2, column 4
        a: 1;b: !hunter2     | line 2, column 4
        a: !!int hunter2     | tag
        a: 1;b: "hunter2\\q" | line 2
        config: {{ hunter2 }} | template
        a: {{ hunter2 }}     | template
        kind: KafkaConnect   | KafkaConnector
        kind: KafkaConnector | spec.config
        """)
    void mistakesInYamlAndPropertiesAreNamed(String lines, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectorFile.parse(lines.replace(';', '\n')))
                .withMessageContaining(cause)
                .withMessageNotContaining("hunter2");
    }
}
