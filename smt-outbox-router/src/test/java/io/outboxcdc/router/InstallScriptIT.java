package io.outboxcdc.router;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import static io.outboxcdc.router.PluginPath.ROUTER;
import static io.outboxcdc.router.PluginPath.install;
import static org.assertj.core.api.Assertions.assertThat;

/** The installation script never leaves two versions of Debezium or of the router in a directory. */
class InstallScriptIT {
    private static final String POSTGRES = "pg/debezium-connector-postgres-3.3.2.Final.jar";
    private static final String MYSQL = "my/debezium-connector-mysql-3.6.1.Final.jar";
    private static final String MARIADB = "maria/debezium-connector-mariadb-3.6.1.Final.jar";

    private final Path root;
    private final PluginPath plugins;

    InstallScriptIT(@TempDir Path root) {
        this.root = root;
        plugins = new PluginPath(root);
    }

    @Test
    void anEmptyPathGetsTheArchiveForEveryUserAndASecondRunChangesNothing() throws Exception {
        install(0, root.toString());
        List<String> installed = plugins.files();
        install(0, root.toString());

        assertThat(plugins.files())
                .isEqualTo(installed)
                .contains("debezium-connector-postgres/" + ROUTER)
                .anyMatch(file -> file.contains("/debezium-connector-postgres-"));
        try (Stream<Path> all = Files.walk(root).skip(1)) {
            assertThat(all)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .isEqualTo(Files.isDirectory(file) ? "rwxr-xr-x" : "rw-r--r--"));
        }
    }

    @Test
    void aDirectoryThatOthersCannotReadIsNamedAndKeepsItsMode() throws Exception {
        plugins.create(POSTGRES);
        Files.setPosixFilePermissions(root.resolve("pg"), PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(install(0, root.toString())).doesNotContain("chmod");
        Files.setPosixFilePermissions(root.resolve("pg"), PosixFilePermissions.fromString("rwxr-x---"));

        assertThat(install(0, root.toString())).contains("chmod");

        assertThat(Files.getPosixFilePermissions(root.resolve("pg")))
                .isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"debezium-connector-postgres/", "my [hub] plugins/debezium-postgresql/lib/"})
    void anInstalledDebeziumStaysAndAnEarlierRouterIsReplaced(String folder) throws Exception {
        String debezium = folder + "debezium-connector-postgres-2.7.4.Final.jar";
        plugins.create(debezium, folder + "my-converter.jar", folder + "smt-outbox-router-0.8.0.jar");

        install(0, root.toString());

        assertThat(plugins.files()).containsExactly(debezium, folder + "my-converter.jar", folder + ROUTER);
    }

    @Test
    void debeziumIsFoundInAnyDirectoryOfThePathAndThroughLinks() throws Exception {
        plugins.create("first/other.jar", "second/" + POSTGRES);
        Files.createSymbolicLink(root.resolve("link"), root.resolve("second"));

        install(0, "%1$s/first, %1$s/link,%1$s/second/".formatted(root));

        assertThat(plugins.files()).containsExactly("first/other.jar", "second/" + POSTGRES, "second/pg/" + ROUTER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%1$s,%1$s/hub"})
    void aFirstInstallationLeavesOtherConnectorsAloneAndAnUpgradeReachesAll(String path) throws Exception {
        plugins.create(MYSQL, "my/smt-outbox-router-0.8.0.jar", MARIADB, "hub/lib/debezium-connector-mysql-3.6.1.jar");

        assertThat(install(0, path.formatted(root))).contains("/maria");

        assertThat(plugins.files())
                .filteredOn(file -> file.contains("smt-outbox-router"))
                .containsExactly("debezium-connector-postgres/" + ROUTER, "my/" + ROUTER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"my/", "hub/lib/"})
    void aMySqlConnectorGetsTheJarWhenItsDirectoryIsPassed(String folder) throws Exception {
        String debezium = folder + "debezium-connector-mysql-3.6.1.Final.jar";
        plugins.create(debezium);

        install(0, root.resolve(Path.of(folder).getName(0)).toString());

        assertThat(plugins.files()).containsExactly(debezium, folder + ROUTER);
    }

    @Test
    void besidePostgresConnectorAnotherOneGetsTheJarOnlyOnRequest() throws Exception {
        plugins.create(POSTGRES, MYSQL, "my/smt-outbox-router-0.8.0.jar", MARIADB);

        install(0, root.toString());
        assertThat(plugins.files()).containsExactly(MARIADB, MYSQL, "my/" + ROUTER, POSTGRES, "pg/" + ROUTER);

        install(0, root.resolve("maria").toString());
        assertThat(plugins.files())
                .containsExactly(MARIADB, "maria/" + ROUTER, MYSQL, "my/" + ROUTER, POSTGRES, "pg/" + ROUTER);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a/debezium-connector-postgres-2.6.2.Final.jar",
                "a/debezium-connector-postgres-2.7.4.Final.jar a/debezium-connector-postgres-3.8.0.Final.jar",
                "a/debezium-connector-postgres-3.3.2.Final.jar b/debezium-connector-postgres-3.8.0.Final.jar",
                "a/debezium-connector-mysql-3.6.1.jar a/smt-outbox-router-0.8.0.jar b/debezium-connector-postgres-2.6.2.jar",
                "debezium-connector-postgres/renamed.jar",
                "debezium-connector-sqlserver-3.6.1.Final.jar",
                "lib/debezium-connector-mysql-3.2.2.Final.jar"
            })
    void anUnsupportedOrAmbiguousInstallationIsLeftUnchanged(String jars) throws Exception {
        plugins.create(jars.split(" "));

        assertThat(install(1, root.toString())).contains(root.getFileName().toString());

        assertThat(plugins.files()).containsExactly(jars.split(" "));
    }

    @Test
    void aWrongArgumentInstallsNothing() throws Exception {
        install(2, "");
        install(1, " , ");
        assertThat(install(1, root + ",mistyped")).contains("mistyped");
        assertThat(install(1, root.toString(), "second-directory")).contains("second-directory");
        assertThat(install(1, root.toString(), "smt-outbox-router-0.0.1.jar")).contains("0.0.1");

        assertThat(root).isEmptyDirectory();
    }

    @Test
    void aTruncatedArchiveLeavesNothingBehind(@TempDir Path download) throws Exception {
        String archive = ROUTER.replace(".jar", "-plugin.tar.gz");
        byte[] whole = Files.readAllBytes(Path.of("target", archive));
        Files.write(download.resolve(archive), Arrays.copyOf(whole, whole.length / 2));

        install(1, root.toString(), Files.createFile(download.resolve(ROUTER)).toString());

        assertThat(root).isEmptyDirectory();
    }
}
