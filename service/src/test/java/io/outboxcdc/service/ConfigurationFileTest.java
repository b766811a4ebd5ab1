package io.outboxcdc.service;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ConfigurationFileTest {

    @TempDir
    private Path folder;

    /** The later line would silently override an edit of the earlier one. */
    @Test
    void aKeyThatIsThereTwiceIsNamed() throws Exception {
        ConfigurationFile file = read("one=1\ntwo=2\none=3\n".getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(file::throwIfWrong)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("one is set more than once")
                .hasMessageNotContaining("two");
    }

    @Test
    void aByteOrderMarkIsNotPartOfTheFirstKey() throws Exception {
        ConfigurationFile file = read("\uFEFFone=1\n".getBytes(StandardCharsets.UTF_8));

        assertThat(file.entries()).containsExactly(Map.entry("one", "1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM"})
    void utf16WithAByteOrderMarkIsRead(String charset) throws Exception {
        assertThat(read("name=Zürich\r\n".getBytes(Charset.forName(charset))).entries())
                .containsExactly(Map.entry("name", "Zürich"));
    }

    @Test
    void aHugeFileIsRefused() {
        assertThatThrownBy(() -> read(new byte[17 << 20])).hasMessageContaining("16 MB");
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, line 2", "UTF-16LE, line 1", "UTF-16BE, line 1", "X-UTF-32LE-BOM, line 1"})
    void anotherEncodingIsRefusedWithItsLine(String charset, String line) {
        assertThatThrownBy(() -> read("one=1\nname=Zürich\n".getBytes(Charset.forName(charset))))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(line, "save it as UTF-8")
                .hasMessageNotContaining("rich");
    }

    private ConfigurationFile read(byte[] content) throws IOException, ConfigurationException {
        return ConfigurationFile.read(Files.write(folder.resolve("some.properties"), content), Map.of());
    }

    @Test
    void aVariableCanBeOptionalAsInAShell() throws ConfigurationException {
        Map<String, String> entries = Map.of("set", "${env:A:-x} ${env:A:+y}", "unset", "${env:B:-x}${env:B:+y}");

        ConfigurationFile file = ConfigurationFile.of("file", entries, Map.of("A", "a"));

        file.throwIfWrong();
        assertThat(file.entries()).isEqualTo(Map.of("set", "a y", "unset", "x"));
    }

    @Test
    void onlyAnOverrideExcusesAnUnsetVariable() throws ConfigurationException {
        Map<String, String> entries = Map.of("url", "${env:UNSET}");
        ConfigurationFile overridden = ConfigurationFile.of("file", entries, Map.of("OUTBOX_CONNECT_URL", "worker:1"));
        ConfigurationFile leftOver = ConfigurationFile.of("file", entries, Map.of("CONNECT_URL", "worker:1"));

        Endpoint.CONNECT_URL.applyTo(overridden, "url");
        Endpoint.CONNECT_URL.applyTo(leftOver, "url");

        overridden.throwIfWrong();
        assertThat(overridden.entries()).containsEntry("url", "worker:1");
        assertThatThrownBy(leftOver::throwIfWrong).hasMessageContaining("UNSET");
    }

    @Test
    void aHugeUnknownKeyIsShortened() {
        ConfigurationFile file = ConfigurationFile.of("test", Map.of(), Map.of());

        file.unknown("k".repeat(200_000), List.of("http.port"));

        assertThatThrownBy(file::throwIfWrong).message().contains("kkk").hasSizeLessThan(500);
    }
}
