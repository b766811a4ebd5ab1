package io.outboxcdc.sql;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class SqlScriptsTest {

    @Test
    void theJarHoldsEveryScriptUnchanged() throws IOException {
        assertThat(SqlScripts.bundled().texts())
                .containsExactlyEntriesOf(SqlScripts.inFolder(Path.of("../sql")).texts());
        try (Stream<Path> files = Files.list(Path.of("../sql/migrations"))) {
            assertThat(files.map(file -> "migrations/" + file.getFileName()))
                    .containsExactlyInAnyOrderElementsOf(
                            SqlScripts.migrations().texts().keySet());
        }
    }

    @Test
    void noStandardSchemaTableOrRoleSurvivesRenaming() {
        PipelineNames names = new PipelineNames("billing", new TableName("s", "events"), new TableName("s", "seen"));

        for (SqlScripts scripts : List.of(SqlScripts.bundled(), SqlScripts.migrations())) {
            assertThat(String.join("\n", scripts.named(names).texts().values()).lines())
                    .filteredOn(line -> !line.strip().startsWith("--"))
                    .noneMatch(line ->
                            line.matches(".*(\\bpublic\\b|'(out|in)box'|\\b(out|in)box_(owner|writer|slot)).*"));
        }
    }

    /** The keyword crashes servers with supautils before 3.2.3. */
    @Test
    void noStatementGrantsToCurrentUser() {
        assertThat(SqlScripts.bundled().texts().values())
                .allSatisfy(text -> assertThat(text).doesNotContainPattern("(?i)\\bTO (CURRENT|SESSION)_(USER|ROLE)"));
    }
}
