package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.LocalEnvironment;
import io.outboxcdc.it.fixture.PipelineEnvironment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;

@SuppressWarnings("JUnitMethodInvoked") // The overrides only add a tag.
class PipelineIT extends PipelineContract {

    @Override
    PipelineEnvironment environment() {
        return new LocalEnvironment();
    }

    // Tagged here, because a tag in the contract would also add them to the container tests of CI.

    @Test
    @Tag("ci")
    @Override
    void aRestartedConnectorMovesTheSlotThoughNoEventComes() throws SQLException {
        super.aRestartedConnectorMovesTheSlotThoughNoEventComes();
    }

    @Test
    @Tag("ci")
    @Override
    void aConfigurationThatCannotStartIsFixedByTheNextOne() throws SQLException {
        super.aConfigurationThatCannotStartIsFixedByTheNextOne();
    }
}
