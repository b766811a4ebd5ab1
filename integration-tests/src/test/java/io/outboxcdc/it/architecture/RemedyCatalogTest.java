package io.outboxcdc.it.architecture;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.it.fixture.FindingSources;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.UnsafeSetting;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** A new finding, alert or task error needs a test that obeys its remedy, or a stated reason for having none. */
class RemedyCatalogTest {

    private static final Path CATALOG = Path.of("src/test/resources/remedies.csv");
    private static final Pattern REASON = Pattern.compile("(no change|untested): \\S+ \\S+ .+");
    private static final Pattern FINDING = Pattern.compile("\"([A-Z]+(?:_[A-Z0-9]+)+|KAFKA|DATABASE)\"");

    /** Matches a setting that is a finding's literal code. A code that is computed escapes this test. */
    private static final Pattern SETTING = Pattern.compile(
            "(?:\\.(?:critical|error|warn|warning|info)\\(|new Rule\\(\\s*\\w+,)\\s*\"([a-z][A-Za-z._]+)\",");

    private static final Pattern ALERT = Pattern.compile("- alert: (\\S+)");
    private static final Pattern TEST = Pattern.compile("@(?:Parameterized)?Test\\b(?s:.*?)\\bvoid (\\w+)\\(");

    private record Row(String source, List<String> codes, String evidence) {}

    @Test
    void everyFindingHasARow() throws IOException {
        List<String> findings = new ArrayList<>();
        List<String> settings = new ArrayList<>();
        for (String module : List.of("pipeline", "health", "delivery", "operations", "monitoring", "cli")) {
            for (File file : javaFiles(new File("..", module))) {
                String source = file.getPath().contains("/src/main/") ? Files.readString(file.toPath()) : "";
                if (FindingSources.canBuildFinding(source)) {
                    findings.addAll(matches(FINDING, source));
                    settings.addAll(matches(SETTING, source));
                }
            }
        }

        Stream.of(UnsafeSetting.values()).forEach(unsafe -> settings.add(unsafe.key));

        assertThat(findings).contains("SLOT_UNUSED");
        assertThat(settings).contains("errors.tolerance", "publication.autocreate.mode", "wal_sender_timeout");
        assertListed("finding", findings);
        assertListed("setting", settings);
    }

    @Test
    void everyAlertHasARow() throws IOException {
        String ofWorkers = Files.readString(Path.of("../monitoring/prometheus/outbox-connect-alerts.yml"));

        assertListed("alert", List.copyOf(AlertRule.names()));
        assertListed("alert", matches(ALERT, ofWorkers));
    }

    @Test
    void everyErrorOfTheTaskHasARow() throws IOException {
        assertListed("task", Stream.of(TaskCode.values()).map(Enum::name).toList());
    }

    @Test
    void everyRowNamesExistingTestsOrGivesAReason() throws IOException {
        Set<String> tests = new HashSet<>();
        for (File file : javaFiles(new File("src/test/java"))) {
            matches(TEST, Files.readString(file.toPath()))
                    .forEach(method -> tests.add(file.getName().replace(".java", "#") + method));
        }

        assertThat(rows().stream()
                        .map(Row::evidence)
                        .filter(REASON.asMatchPredicate().negate())
                        .flatMap(evidence -> Stream.of(evidence.split(" "))))
                .isNotEmpty()
                .filteredOn(test -> !tests.contains(test))
                .as("tests that %s names, and that do not exist", CATALOG)
                .isEmpty();
    }

    private static void assertListed(String source, List<String> codes) throws IOException {
        List<String> listed = rows().stream()
                .filter(row -> row.source.equals(source))
                .flatMap(row -> row.codes.stream())
                .toList();

        assertThat(codes)
                .isNotEmpty()
                .filteredOn(code -> !listed.contains(code))
                .as("Add to %s: %s | CODE | remedy | Class#method that obeys it", CATALOG, source)
                .isEmpty();
    }

    private static List<Row> rows() throws IOException {
        return Files.readAllLines(CATALOG).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(RemedyCatalogTest::row)
                .toList();
    }

    private static Row row(String line) {
        String[] cells = line.split(" \\| ", -1);
        assertThat(cells).as(line).hasSize(4);
        return new Row(cells[0], List.of(cells[1].split(" ")), cells[3]);
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1)).toList();
    }

    private static Iterable<File> javaFiles(File folder) {
        return FileUtils.listFiles(folder, new String[] {"java"}, true);
    }
}
