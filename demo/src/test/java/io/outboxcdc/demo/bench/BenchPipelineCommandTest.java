package io.outboxcdc.demo.bench;

import io.outboxcdc.cli.Outboxctl;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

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

        int exitCode =
                Outboxctl.run(Map.of(), new PrintWriter(out), new PrintWriter(err), "bench", "pipeline", option, value);

        assertThat(exitCode).isEqualTo(2);
        assertThat(err.toString()).contains(option, value);
        assertThat(out.toString()).isEmpty();
    }
}
