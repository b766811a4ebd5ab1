package io.outboxcdc.it.sql;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import java.sql.SQLException;

/** Tests that run on each selected PostgreSQL version, every one in an empty database of its own. */
@ParameterizedClass
@MethodSource("io.outboxcdc.it.sql.PostgresVersion#selected")
abstract class EachPostgresVersion {

    @RegisterExtension
    final Databases databases = new Databases();

    /** Named by JUnit in the report. */
    @Parameter
    @SuppressWarnings("NullAway.Init")
    PostgresVersion version;

    @SuppressWarnings("NullAway.Init")
    TestDatabase database;

    @BeforeEach
    void createDatabase() throws SQLException {
        database = databases.create(version);
    }
}
