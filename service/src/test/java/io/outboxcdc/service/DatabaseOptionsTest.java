package io.outboxcdc.service;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class DatabaseOptionsTest {
    private static final Map<String, String> ENVIRONMENT =
            Map.of("PGSSLMODE", "verify-full", "PGSSLROOTCERT", "ca.pem", "PGPORT", "1", "PGUSER", "postgres");

    @ParameterizedTest
    @CsvSource({"jdbc:postgresql://db/shop,true", "postgresql://db/shop,true", "jdbc:postgresql://db/shop,false"})
    void theTlsVariablesApplyToAUrlInTheFileAndDoNotRedirectIt(String url, boolean onlyDatabase) {
        assertThat(resolve(url, onlyDatabase))
                .containsEntry("url", "jdbc:postgresql://db:5432/shop?sslmode=verify-full&sslrootcert=ca.pem")
                .doesNotContainKey("user");
    }

    @Test
    void theUrlOverridesTheVariables() {
        assertThat(resolve("jdbc:postgresql://db/shop?sslmode=require", true).get("url"))
                .contains("sslmode=require");
    }

    @Test
    void aVariableDoesNotWeakenAUrlThatAsksForVerification() {
        assertThat(PostgresUrl.parse("jdbc:postgresql://db/shop?ssl=true", Map.of("PGSSLMODE", "prefer"))
                        .parameters())
                .containsOnlyKeys("ssl");
    }

    private static Map<String, String> resolve(String url, boolean onlyDatabase) {
        ConfigurationFile file = ConfigurationFile.of("test", Map.of("url", url), ENVIRONMENT);
        new DatabaseOptions("url", "user", "password").resolve(file, onlyDatabase);
        return file.entries();
    }
}
