package io.outboxcdc.it.sql.retention;

import io.outboxcdc.it.sql.fixture.ApplicationTables;
import org.junit.jupiter.api.BeforeEach;

import java.sql.SQLException;

/** The same retention on a table that the application owns. */
class AdoptedRetentionIT extends PlainRetentionIT {

    @Override
    @BeforeEach
    void createOutbox() throws SQLException {
        ApplicationTables.create(database, "outbox");
        super.createOutbox();
    }
}
