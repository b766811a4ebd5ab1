package io.outboxcdc.boot;

import io.outboxcdc.spring.AggregateEvent;
import io.outboxcdc.sql.SqlScripts;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionalOperator;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("full")
class R2dbcIT {

    private final String url = Postgres.newDatabase();
    private final JdbcTemplate database = Postgres.jdbc(url);

    @AggregateEvent(aggregateType = "order", aggregateId = "number")
    record Placed(String number) {}

    /** Runs without spring-jdbc. */
    static final class Main {
        public static void main(String[] arguments) {
            try (var context = Application.on("").run()) {
                R2dbcOrders orders = orders(arguments[0]);
                orders.database()
                        .sql("INSERT INTO purchase VALUES ('1')")
                        .then()
                        .doOnSuccess(done -> context.publishEvent(new Placed("1")))
                        .as(orders.transactions()::transactional)
                        .doOnError(failure -> System.out.println("Refused: " + failure))
                        .onErrorComplete()
                        .block();
            }
        }

        static R2dbcOrders orders(String jdbcUrl) {
            ConnectionFactory connections =
                    ConnectionFactories.get(jdbcUrl.replace("jdbc:postgresql://", "r2dbc:postgresql://postgres@")
                            .replaceFirst("\\?.*", ""));
            return new R2dbcOrders(
                    DatabaseClient.create(connections),
                    TransactionalOperator.create(new R2dbcTransactionManager(connections)));
        }

        private Main() {}
    }

    @BeforeEach
    void install() throws SQLException {
        database.execute("CREATE TABLE purchase (number text)");
        try (Connection connection = DriverManager.getConnection(url)) {
            SqlScripts.bundled().withoutSlot().applyTo(connection);
        }
    }

    @Test
    void raisingAnEventWithoutJdbcRollsTheTransactionBack(@TempDir Path folder) throws Exception {
        String classPath = Program.classPathWithout("jdbc|Hikari|hibernate|jpa|spring-orm|flyway|modulith");

        try (Program program =
                Program.start(folder, Map.of(), Program.JAVA, "-cp", classPath, Main.class.getName(), url)) {
            program.assertSucceeds();
            assertThat(program.output()).containsPattern("Refused: .*IllegalStateException.*OutboxPublisher.*R2DBC");
        }

        assertThat(database.queryForList("TABLE purchase")).isEmpty();
    }

    @Test
    void theSampleWritesAnEventOnlyTogetherWithItsOrder() {
        R2dbcOrders orders = Main.orders(url);

        orders.place("1", "{\"total\": 2}").block();
        assertThatThrownBy(() -> orders.place("2", "not JSON").block()).isInstanceOf(DataAccessException.class);
        assertThatThrownBy(
                        () -> orders.append("order", "3", "OrderPlaced", "{}").block())
                .isInstanceOf(NoTransactionException.class);

        assertThat(database.queryForList(
                        "SELECT concat_ws(' ', number, aggregate_id, payload) FROM purchase FULL JOIN outbox ON purchase.xmin::text = outbox.xmin::text",
                        String.class))
                .containsExactly("1 1 {\"total\": 2}");
    }

    @Test
    void theSampleTakesCreatedAtAfterTheLock() throws Exception {
        R2dbcOrders orders = Main.orders(url);

        LockedWrites.assertCreatedAfterTheLock(
                url, "order", "1", () -> orders.place("1", "{}").block());
    }
}
