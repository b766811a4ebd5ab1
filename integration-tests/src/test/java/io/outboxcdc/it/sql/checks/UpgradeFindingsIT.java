package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.it.sql.schema.SchemaUpgradeIT;
import io.outboxcdc.operations.deploy.CheckSession;
import io.outboxcdc.operations.doctor.UpgradeSteps;
import io.outboxcdc.pipeline.Problem;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** On the schema of 0.11.0, {@code doctor} names exactly the writers that the current schema would refuse. */
class UpgradeFindingsIT extends EachPostgresVersion {

    private static final UpgradeSteps STEPS = new UpgradeSteps(Map.of(
            "connector.class", "io.outboxcdc.router.OutboxConnector",
            "plugin.name", "pgoutput",
            "publication.name", "outbox",
            "table.include.list", "public.outbox",
            "transforms", "outbox",
            "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter"));

    @ParameterizedTest
    @ValueSource(strings = {"ID", "outbox.tenant"})
    void aReservedHeaderIsNamedBeforeTheSchemaRefusesIt(String name) throws Exception {
        database.install(SchemaUpgradeIT.released("0.11.0"));
        database.run(Events.INSERT, withHeader("tenant-id"), withHeader("outbox-tenant"));
        assertThat(codes()).isEmpty();

        database.run(withHeader(name));
        assertThat(codes()).containsExactly("HEADER_RESERVED");

        database.apply();
        assertThatThrownBy(() -> database.run(withHeader(name))).hasMessageContaining("reserved");
        database.run(withHeader("tenant-id"), withHeader("outbox-tenant"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStoredEventWithAReservedHeaderIsRecoveredAfterTheUpgrade(boolean byHand, @TempDir Path folder)
            throws Exception {
        database.install(SchemaUpgradeIT.released("0.11.0"));
        database.run(withHeader("ID"), withHeader("tenant-id"));
        database.apply();

        if (byHand) {
            Recovery.recoverByHand(database, folder);
        } else {
            Recovery.recover(database, Instant.EPOCH);
        }

        assertThat(database.insertsInSlot()).isEqualTo(2);
    }

    private List<String> codes() {
        try (CheckSession session = new CheckSession(Optional.of(Recovery.address(database)))) {
            return STEPS.ofRows(session).stream().map(Problem::code).toList();
        }
    }

    private static String withHeader(String name) {
        return Events.insertWith("headers", "jsonb_build_object('" + name + "', '1')");
    }
}
