package io.outboxcdc.bench.router;

import io.debezium.transforms.outbox.EventRouter;
import io.outboxcdc.router.OutboxRouter;
import org.apache.kafka.connect.source.SourceRecord;

/** The routers that are measured on the records of a case. */
public enum Contender {
    OURS("our"),
    STOCK("stock");

    final String label;

    Contender(String label) {
        this.label = label;
    }

    EventRouter<SourceRecord> router(RouterCase work) {
        EventRouter<SourceRecord> router = this == OURS ? new OutboxRouter<>() : new EventRouter<>();
        router.configure(this == OURS ? work.oursOptions : work.stockOptions);
        return router;
    }
}
