package io.outboxcdc.service;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Parses JDBC and libpq URLs, and finds their passwords so that pages, logs and alerts can omit them. */
class PostgresUrlTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    postgres://me:p+%40@db/shop                                | db:5432/shop?password=p%2B%40&user=me
    postgresql://me@corp:p@ss@db:1/a%20b                       | db:1/a+b?password=p%40ss&user=me%40corp
    postgresql://a:1,[::1]/shop?target_session_attrs=read-write | a:1,[::1]:5432/shop?targetServerType=primary
    postgresql:///?host=db&port=7&dbname=shop&connect_timeout=3 | db:7/shop?connectTimeout=3
    "jdbc:postgresql://a,b:2/shop?currentSchema=x&ssl"         | a:5432,b:2/shop?currentSchema=x&ssl=
    jdbc:postgresql://db/shop?password=a;password=b?           | db:5432/shop?password=a%3Bpassword%3Db%3F
    jdbc:postgresql://db/shop?sslpassword=key&user=me@corp     | db:5432/shop?sslpassword=key&user=me%40corp
    postgres:///shop?hostaddr=::1&require_auth=md5             | [::1]:5432/shop?requireAuth=md5
    postgres://db/shop?keepalives=0&load_balance_hosts=random  | db:5432/shop?loadBalanceHosts=true&tcpKeepAlive=false
    jdbc:postgresql:shop                                       | localhost:5432/shop
    """)
    void everySpellingBecomesAJdbcUrl(String given, String expected) {
        assertThat(PostgresUrl.parse(given, Map.of()).jdbcUrl()).isEqualTo("jdbc:postgresql://" + expected);
    }

    @Test
    void libpqVariablesSupplyOnlyWhatTheUrlOmits() {
        Map<String, String> environment =
                Map.of("PGHOST", "h", "PGPORT", "7", "PGDATABASE", "d", "PGUSER", "u", "PGSSLMODE", "require");

        assertThat(PostgresUrl.parse("postgresql://", environment).jdbcUrl())
                .isEqualTo("jdbc:postgresql://h:7/d?sslmode=require&user=u");
        assertThat(PostgresUrl.parse("jdbc:postgresql://db/shop?user=me", environment)
                        .jdbcUrl())
                .isEqualTo("jdbc:postgresql://db:5432/shop?sslmode=require&user=me");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgres://me:1/hush@db/shop",
                "postgres://me:1?hush@db/shop",
                "postgres://me:%hush@db/shop",
                "postgres://db/shop?user=me;password=hush",
                "postgres://me:hush@db:port/shop",
                "postgres://me:hush@/shop?host=/run",
                "mysql://me:hush@db/shop"
            })
    void anInvalidUrlIsRefusedWithoutItsPassword(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PostgresUrl.parse(url, Map.of()))
                .withMessageNotContaining("hush");
    }

    @Test
    void aServiceSuppliesTheHost(@TempDir Path folder) throws IOException {
        Path services = Files.writeString(folder.resolve("services"), "[shop]\nhost=db\nport=7\ndbname=orders\n");
        System.setProperty("org.postgresql.pgservicefile", services.toString());
        try {
            assertThat(PostgresUrl.parse("postgresql://", Map.of("PGSERVICE", "shop")))
                    .hasToString("db:7/orders");
        } finally {
            System.clearProperty("org.postgresql.pgservicefile");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql://db/shop?user=bob&password=hush",
                "jdbc:postgresql://bob:hush@db:5432/shop",
                "jdbc:postgresql://bob:hu/sh@db/shop"
            })
    void aPasswordIsFoundWhereverPeopleWriteIt(String url) {
        assertThat(PostgresUrl.hasPassword(url)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "jdbc:postgresql:shop", "jdbc:postgresql://a:1,b:2/shop?user=bob@azure"})
    void othersHaveNone(String url) {
        assertThat(PostgresUrl.hasPassword(url)).isFalse();
    }

    @Test
    void onlyAKnownSettingThatTheDriverIgnoresIsNamed() {
        assertThat(Libpq.warning("sslcrl").orElseThrow()).contains("sslcrl");
        assertThat(Libpq.warning("target_session_attrs").orElseThrow()).contains("targetServerType");
        assertThat(Libpq.warning("sslMode").orElseThrow()).contains("sslmode");
        assertThat(Libpq.warning("sslmode")).isEmpty();
        assertThat(Libpq.warning("cloudSqlInstance")).isEmpty();
    }

    @Test
    void aServiceOverridesTheEnvironmentButNotTheUri(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("services"),
                "\uFEFF[shop]\r\n# login\r\nhost=db\r\ndbname=a\r\nuser=dba\r\npassword=p=&1\r\nconnect_timeout=30\r\n\r\n[other]\r\nhush\r\n");
        Map<String, String> environment =
                Map.of("PGSERVICE", "shop", "PGSERVICEFILE", file.toString(), "PGUSER", "me", "PGHOST", "elsewhere");

        PostgresUrl url = PostgresUrl.parse("postgresql:///b", environment);

        assertThat(url).hasToString("db:5432/b");
        assertThat(url.parameters()).isEqualTo(Map.of("user", "dba", "password", "p=&1", "connectTimeout", "30"));
        for (String broken : List.of("other", "absent")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> PostgresUrl.parse("postgresql://?service=" + broken, environment))
                    .withMessageContaining(file.toString())
                    .withMessageNotContaining("hush");
        }
    }
}
