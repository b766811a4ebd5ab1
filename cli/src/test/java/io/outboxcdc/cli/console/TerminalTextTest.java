package io.outboxcdc.cli.console;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.cli.Outboxctl;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class TerminalTextTest {
    private static final String CONTROLS = "k\033[31m\r\n\t" + (char) 0x202E + (char) 0x9B + (char) 0x2028;

    @Test
    void aValueBecomesOneLineWithoutControlCharacters() {
        assertThat(TerminalText.line(CONTROLS)).isEqualTo("k\\u001b[31m\\r\\n\\t\\u202e\\u009b\\u2028");
    }

    @Test
    void ordinaryTextIsUnchanged() {
        String text = "Größe 注文 \\ \" 👩" + (char) 0x200D + "💻";

        assertThat(TerminalText.line(text)).isEqualTo(text);
    }

    @Test
    void escapedJsonKeepsItsValue() throws IOException {
        ObjectMapper json = new ObjectMapper();
        StringWriter text = new StringWriter();

        TerminalText.escaping(new PrintWriter(text)).println(json.writeValueAsString(CONTROLS));

        assertThat(text.toString()).matches("\\p{Print}+\\R");
        assertThat(json.readTree(text.toString()).asText()).isEqualTo(CONTROLS);
    }

    @Test
    void errorsOfCommandsAreEscaped() {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);

        Outboxctl.run(Map.of(), out, out, "tail", "--kafka-config", "missing\033[31m");

        assertThat(text.toString()).contains("missing\\u001b[31m").doesNotContain("\033");
    }
}
