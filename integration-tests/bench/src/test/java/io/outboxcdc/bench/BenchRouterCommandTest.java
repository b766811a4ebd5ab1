package io.outboxcdc.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.cli.console.Interruption;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Offset.offset;

/** Checks the arguments and the report of {@code bench router}. No test asserts a speed. */
class BenchRouterCommandTest {

    @TempDir
    private Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** JMH allows one run on a machine, whoever's it is. */
    @BeforeAll
    static void runBesideOthers() {
        System.setProperty("jmh.ignoreLock", "true");
    }

    @Test
    @Tag("ci")
    void aQuickRunWritesOurAndTheStockRoutersCostOfEachCase() throws IOException {
        Path json = folder.resolve("router.json");

        int exit =
                execute("router", "--quick", "--case", "default-options", "--case", "dead-letter", "--json", "" + json);

        assertThat(exit).as(err.toString()).isZero();
        JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertThat(report.get("cases")).hasSize(2);
        for (JsonNode result : report.get("cases")) {
            for (String cost : new String[] {"ns", "bytes"}) {
                double ours = result.get("ours_" + cost + "_per_record").doubleValue();
                double stock = result.get("stock_" + cost + "_per_record").doubleValue();
                String ratio = cost.equals("ns") ? "time_ratio" : "allocation_ratio";
                assertThat(ours).isPositive();
                assertThat(stock).isPositive();
                assertThat(result.get(ratio).doubleValue()).isCloseTo(ours / stock, offset(0.01));
            }
        }
        assertThat(report.get("stock_version").textValue()).startsWith("3.");
        assertThat(out.toString()).contains("default-options", "dead-letter", "ratio");
        assertThat(err.toString()).contains("case 2 of 2, dead-letter: stock router, round 1 of 1");
    }

    @Test
    void anUnknownCaseAndAFileInNoFolderAreRefusedBeforeAnythingIsMeasured() {
        assertThat(execute("router", "--case", "defaults")).isEqualTo(2);
        assertThat(err.toString()).contains("'defaults' is not one of default-options, headers-column");
        assertThat(execute(
                        "router", "--json", folder.resolve("none/router.json").toString()))
                .isEqualTo(2);
        assertThat(err.toString()).contains("a file in an existing directory").doesNotContain("round 1");
    }

    private int execute(String... arguments) {
        return Bench.commandLine(new Interruption())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
    }
}
