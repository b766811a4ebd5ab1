package io.outboxcdc.it.architecture;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.SupportingTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

/** Keeps the supporting tables' names in the store, and the transaction modes in two classes. */
class SupportingTablesOwnerTest {

    private static final List<MavenModule> PRODUCTION = MavenModule.all().stream()
            .filter(module -> !module.topFolder().equals("integration-tests"))
            .toList();

    private static final String SUFFIXES = Arrays.stream(SupportingTable.values())
            .map(kind -> kind.suffix().substring(1))
            .collect(Collectors.joining("|", "(", ")"));

    /** A suffix as a literal of Java or SQL, or as the argument of {@code related}. */
    private static final Pattern DERIVATION =
            Pattern.compile("[\"'%]_" + SUFFIXES + "[\"']|related\\(\"" + SUFFIXES + "\"");

    /** It names the role {@code <name>_recovery}, not the table. */
    private static final String NAMES_A_ROLE = "RecoveryLogins.java";

    @Test
    void onlyTheTransactionHelpersSwitchAutoCommit() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(SqlTransactions.class)
                .and()
                .doNotHaveFullyQualifiedName("io.outboxcdc.client.inbox.Transaction")
                .should()
                .accessTargetWhere(target(name("setAutoCommit")).and(target(owner(assignableTo(Connection.class)))))
                .because("SqlTransactions restores the mode, and keeps the first error")
                .check(new ClassFileImporter()
                        .importPaths(PRODUCTION.stream()
                                .map(MavenModule::classes)
                                .filter(Files::isDirectory)
                                .toList()));
    }

    @Test
    void onlyTheStoreDerivesTheNameOfASupportingTable() throws IOException {
        List<Path> sources = sourcesOutsideTheStore();
        List<String> derivations = new ArrayList<>();
        for (Path source : sources) {
            DERIVATION
                    .matcher(Files.readString(source))
                    .results()
                    .forEach(found -> derivations.add(source + ": " + found.group()));
        }

        assertThat(sources).isNotEmpty();
        assertThat(derivations)
                .as("names that should come from SupportingTable")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            outbox.table() + "_slot"        ; true
            relname || '_shard'             ; true
            relname LIKE '%_kept_row'       ; true
            outbox.related("audit_state")   ; true
            outbox.related("keep_rows")     ; false
            row.getInt("record_partition")  ; false
            """)
    void theRuleRecognizesADerivedName(String code, boolean derives) {
        assertThat(DERIVATION.matcher(code).find()).isEqualTo(derives);
    }

    private static List<Path> sourcesOutsideTheStore() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (MavenModule module : PRODUCTION) {
            Path folder = Path.of("..", module.folder(), "src/main/java");
            if (Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.walk(folder)) {
                    files.filter(Files::isRegularFile)
                            .filter(file ->
                                    !file.getParent().endsWith("internal/task/store") && !file.endsWith(NAMES_A_ROLE))
                            .forEach(sources::add);
                }
            }
        }
        return sources;
    }
}
