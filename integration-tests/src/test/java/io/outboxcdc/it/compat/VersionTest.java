package io.outboxcdc.it.compat;

import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.sql.SqlScripts;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** The programs, SQL scripts, manual, manifests and example all name the Maven version. */
class VersionTest {

    private static final Pattern NAMED = Pattern.compile(
            "(?:smt-outbox-router-|outbox-cdc-|/outbox-(?:connect|monitor):|io\\.outboxcdc:[\\w-]+:|<outbox\\.version>|>outbox-[\\w-]+</artifactId>\\s*<version>)"
                    + "(\\d+\\.\\d+\\.\\d+(?:-SNAPSHOT)?)");

    @Test
    void theProgramsReportTheMavenVersion() throws IOException {
        assertThat(Files.readAllLines(Path.of("../.mvn/maven.config")))
                .contains("-Drevision=" + TestHome.productVersion());
    }

    @Test
    void theScriptsRecordThisMinorVersion() {
        String scripts = String.join("", SqlScripts.bundled().texts().values());

        assertThat(Pattern.compile("(?:'|Schema version )(\\d+\\.\\d+\\.)0")
                        .matcher(scripts)
                        .results()
                        .map(found -> found.group(1)))
                .isNotEmpty()
                .allMatch(TestHome.productVersion()::startsWith);
    }

    @Test
    void theManualManifestsAndExampleNameThisVersion() throws IOException {
        List<File> files = new ArrayList<>(FileUtils.listFiles(new File("../docs"), new String[] {"md"}, true));
        files.add(new File("../README.md"));
        files.add(new File("../examples/spring-boot-orders/pom.xml"));
        for (String folder : List.of("../connector-configs/strimzi", "../monitoring/kubernetes")) {
            files.addAll(FileUtils.listFiles(new File(folder), new String[] {"yml"}, true));
        }

        List<String> named = new ArrayList<>();
        for (File file : files) {
            NAMED.matcher(Files.readString(file.toPath()))
                    .results()
                    .forEach(found -> named.add(file + ": " + found.group(1)));
        }

        assertThat(named).isNotEmpty().allMatch(found -> found.endsWith(": " + TestHome.productVersion()));
    }
}
