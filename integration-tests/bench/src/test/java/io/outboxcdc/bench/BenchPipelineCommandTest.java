package io.outboxcdc.bench;

import io.outboxcdc.cli.console.Interruption;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.PrintWriter;
import java.io.StringWriter;

import static org.assertj.core.api.Assertions.assertThat;

class BenchPipelineCommandTest {

    @ParameterizedTest
    @CsvSource({
        "--rounds, 0",
        "--other-rounds, 0",
        "--rounds, 1000",
        "--scenario, drain",
        "--contender, debezium",
        "--json, missing/result.json",
        "--work-folder, ''"
    })
    void aBadValueIsRefusedBeforeAnythingStarts(String option, String value) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();

        int exitCode = Bench.commandLine(new Interruption())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute("pipeline", option, value);

        assertThat(exitCode).isEqualTo(2);
        assertThat(err.toString()).contains(option, value);
        assertThat(out.toString()).isEmpty();
    }
}
