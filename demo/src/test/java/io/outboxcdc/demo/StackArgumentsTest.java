package io.outboxcdc.demo;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.console.Interruption;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Contradictory arguments for the local stack are usage errors. */
class StackArgumentsTest {

    record Case(List<String> arguments, String complaint) {

        /** The complaint, a suggestion if the option is unknown, and where help is. */
        int lines() {
            return complaint.startsWith("Unknown") ? 3 : 2;
        }
    }

    static List<Case> contradictions() {
        return List.of(
                new Case(List.of("up", "--apply-sql"), "--apply-sql requires --jdbc-url"),
                new Case(List.of("up", "--take-slot"), "--take-slot requires --jdbc-url"),
                new Case(List.of("up", "--kafka-prot"), "Unknown option: '--kafka-prot'"),
                new Case(
                        List.of("up", "--jdbc-url", "jdbc:postgresql://h/db?user=u", "--postgres-port", "5432"),
                        "--jdbc-url and --postgres-port are mutually exclusive"),
                new Case(
                        List.of("up", "--jdbc-url", "jdbc:postgresql://h/db?user=u&sslmode=require"),
                        "--jdbc-url: the local pipeline does not support the parameters [sslmode]"),
                new Case(List.of("up", "--monitor-port", "70000"), "--monitor-port is 70000"),
                new Case(List.of("up", "--monitor-port", "9", "--kafka-port", "9"), "Port 9 is specified 2 times"),
                new Case(List.of("up", "--work-folder", ""), "--work-folder is empty"),
                new Case(List.of("up", "--kafka-port", "9", "--connect-port", "9"), "Port 9 is specified 2 times"),
                new Case(List.of("up", "--kafka-port", "70000"), "--kafka-port is 70000"),
                new Case(List.of("up", "--jdbc-url", "mysql://h/db"), "--jdbc-url"),
                new Case(List.of("maintain"), "--jdbc-url is missing"),
                new Case(List.of("maintain", "--jdbc-url", "mysql://h/db"), "--jdbc-url"),
                new Case(List.of("demo", "--exit"), "--exit needs --events"),
                new Case(List.of("demo", "--events", "0"), "--events is 0"),
                new Case(List.of("demo", "--rate", "0"), "--rate is 0.0"),
                new Case(List.of("demo", "--bootstrap-servers", "s:1"), "--bootstrap-servers needs --jdbc-url"),
                new Case(
                        List.of(
                                "demo",
                                "--bootstrap-servers",
                                "s:1",
                                "--jdbc-url",
                                "jdbc:postgresql://h/db?user=u",
                                "--apply-sql"),
                        "With --bootstrap-servers nothing is started"),
                new Case(List.of("tail"), "--bootstrap-servers is missing"),
                new Case(List.of("tail", "--bootstrap-servers", "s:1", "--events", "0"), "--events is 0"),
                new Case(
                        List.of("consume", "--jdbc-url", "jdbc:postgresql://h/db?user=u"),
                        "--bootstrap-servers is missing"),
                new Case(List.of("verify", "--jdbc-url", "u"), "--bootstrap-servers is missing"),
                verify("--since: 'yesterday' is not a time", "--since", "yesterday"),
                verify("--since is ", "--since", "1h", "--until", "2h"),
                verify("--look-back requires --since", "--look-back", "1h"),
                verify("--look-back: 'far' is not a duration", "--since", "1h", "--look-back", "far"),
                verify("--grace: '5' has no unit", "--grace", "5"),
                verify("--since: '-999999999-01-01T00:00:00Z' is not within", "--since=-999999999-01-01T00:00:00Z"),
                verify(
                        "--until: '-999999999-01-01T00:00:00+18:00' is not within",
                        "--until=-999999999-01-01T00:00:00+18:00"),
                verify("--grace is 999999999d; the maximum is 1d", "--grace", "999999999d"),
                verify(
                        "--until: '+999999999-01-01T00:00:00Z' is not within the years 1 to 9999",
                        "--until",
                        "+999999999-01-01T00:00:00Z"),
                verify("--order-by: 'payload:v' is not a valid", "--order-by", "payload:v"),
                verify("--topics: '[' is not a regular expression", "--topics", "["),
                verify("--kafka-config: the file no.file cannot be read", "--kafka-config", "no.file"),
                verify("--json is no.folder/verify.json", "--json", "no.folder/verify.json"),
                verify("--json is src", "--json", "src"),
                verify("--temp-folder is no.folder", "--temp-folder", "no.folder"));
    }

    private static Case verify(String complaint, String... more) {
        return new Case(
                Stream.concat(Stream.of("verify", "--jdbc-url", "u", "--bootstrap-servers", "s:1"), Stream.of(more))
                        .toList(),
                complaint);
    }

    @ParameterizedTest
    @MethodSource("contradictions")
    void contradictionsAreUsageErrorsThatNameTheOption(Case wrong) {
        System.setProperty("outbox.home", "..");
        StringWriter errors = new StringWriter();
        CommandLine command =
                Outboxctl.commandLine(Map.of(), new Interruption()).setErr(new PrintWriter(errors));

        int exitCode = command.execute(wrong.arguments().toArray(String[]::new));

        assertThat(errors.toString())
                .startsWith(wrong.arguments().get(0) + ": " + wrong.complaint())
                .hasLineCount(wrong.lines());
        assertThat(exitCode).isEqualTo(2);
    }
}
