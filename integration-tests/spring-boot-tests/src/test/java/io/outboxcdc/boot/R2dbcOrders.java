package io.outboxcdc.boot;

import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Mono;

import java.util.Map;

/** Writes an order and its event with R2DBC. */
record R2dbcOrders(DatabaseClient database, TransactionalOperator transactions) {

    Mono<Void> place(String number, String json) {
        Mono<Void> order = database.sql("INSERT INTO purchase VALUES (:number)")
                .bind("number", number)
                .then();
        return order.then(append("order", number, "OrderPlaced", json)).as(transactions::transactional);
    }

    /** Fails with NoTransactionException outside a transaction, where the event would commit on its own. */
    Mono<Void> append(String type, String id, String eventType, String json) {
        Mono<Void> insert = database.sql("""
                INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)
                SELECT :type, :id, :eventType, CAST(:json AS jsonb)
                FROM pg_advisory_xact_lock(hashtextextended(:type || '/' || :id, 0))""")
                .bindValues(Map.of("type", type, "id", id, "eventType", eventType, "json", json))
                .then();
        return TransactionSynchronizationManager.forCurrentTransaction().then(insert);
    }
}
