package io.outboxcdc.client.inbox;

import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/**
 * Begins the transactions that only search or change the stored messages. They run as READ COMMITTED, because at a pool's stricter
 * level they would conflict with the handlers' transactions and cost healthy messages their attempts. Thread-safe.
 */
final class QueueTransactions {
    /** The SQLSTATE for setting the level after a query, which a wrapper of the data source may have run. */
    private static final String ACTIVE_TRANSACTION = "25001";

    private final DataSource dataSource;
    private volatile boolean keepLevel;

    QueueTransactions(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    Transaction begin() throws SQLException {
        Transaction transaction = Transaction.begin(dataSource);
        if (keepLevel) {
            return transaction;
        }
        try {
            new RoundTrip()
                    .query(
                            "SHOW transaction_isolation",
                            List.of(),
                            row -> keepLevel = row.getString(1).equals("read committed"))
                    .add("SET TRANSACTION ISOLATION LEVEL READ COMMITTED")
                    .run(transaction.connection());
            return transaction;
        } catch (SQLException | RuntimeException e) {
            try (transaction) {
                if (!(e instanceof SQLException sql && ACTIVE_TRANSACTION.equals(sql.getSQLState()))) {
                    throw e;
                }
            }
            keepLevel = true;
            return Transaction.begin(dataSource);
        }
    }
}
