package io.outboxcdc.admin.connect;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class ConnectorFileTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    {"a": "hunter2",}            | trailing comma
    {"a": "hunter2" /* x */,}    | comments
    {"a": "hunter2"} # x         | comments
    {"a": "hunter2", "a": "b"}   | duplicate key 'a'
    {"a": 'hunter2'}             | single quotes
    {"a": “hunter2”}             | typographic quote
    {a: "hunter2"}               | key in double quotes
    {"a": "hunter2\\.x"}         | backslash
    {"a": "hunter2"              | file ends
    {"a": "hunter2"} {}          | one connector per file
    {"a": "hunter2" "b": 1}      | missing comma
    """)
    void eachSyntaxMistakeIsNamedWithItsLine(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectorFile.parse("\n" + text))
                .withMessageContainingAll("line 2", cause)
                .withMessageNotContaining("hunter2");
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
    void whatIsNoConfigurationIsRefusedWithoutQuotingIt(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConnectorFile.parse(text))
                .satisfies(
                        refusal -> assertThat(refusal.getMessage()).isNotEmpty().doesNotContain("hunter2"));
    }
}
