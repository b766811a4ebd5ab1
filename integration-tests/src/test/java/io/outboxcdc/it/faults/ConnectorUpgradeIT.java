package io.outboxcdc.it.faults;

import io.outboxcdc.it.Shell;
import io.outboxcdc.it.TestHome;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The worker gets another version of Debezium, as docs/how-to/upgrade-debezium-and-connect.md says. What would break: the new
 * version does not understand the position that the old one has stored, and begins elsewhere.
 */
@Tag("faults")
class ConnectorUpgradeIT {

    private static final String CURRENT = "smt-outbox-router/target/debezium/" + System.getProperty("debezium.version");
    private static final String EARLIER = "integration-tests/target/debezium-earlier";

    @TempDir
    private Path plugins;

    @ParameterizedTest
    @EnumSource
    void anotherVersionOfDebeziumGoesOnWhereTheLastOneWas(Profile profile) throws Exception {
        install(EARLIER);
        try (FaultStack stack = FaultStack.startWithPlugins(plugins, profile);
                Trial trial = stack.trial("upgrade of Debezium, and back")) {
            trial.fault(() -> exchange(stack, CURRENT));
            trial.fault(() -> exchange(stack, EARLIER));

            Outcome outcome = trial.finish();
            assertThat(outcome).matches(Outcome::keepsThePromise);
            assertThat(outcome.taskRestarts()).isZero();
        }
    }

    private void exchange(FaultStack stack, String version) throws Exception {
        stack.worker().stop();
        install(version);
        stack.worker().start();
    }

    private void install(String version) throws Exception {
        FileUtils.cleanDirectory(plugins.toFile());
        Shell.run(
                "cp -r \"$DEBEZIUM/debezium-connector-postgres\" \"$PLUGINS\""
                        + " && cp \"smt-outbox-router/target/smt-outbox-router-$VERSION.jar\""
                        + " \"$PLUGINS/debezium-connector-postgres\"",
                Map.of("DEBEZIUM", version, "PLUGINS", plugins.toString(), "VERSION", TestHome.projectVersion()));
    }
}
