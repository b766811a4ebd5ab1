package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;

/** Whether the slot keeps moving while the outbox is quiet. */
final class HeartbeatChecks {

    private static final String MESSAGE = "pg_logical_emit_message";
    private static final String INTERVAL = "heartbeat.interval.ms";
    private static final String QUERY = "heartbeat.action.query";
    private static final String INITIAL = "database.initial.statements";
    private static final String EFFECT = "an idle outbox retains the WAL of busy tables";

    private HeartbeatChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        boolean needsQuery = !pipeline.usesOutboxConnector();
        if (needsQuery && pipeline.settings().text(QUERY).isEmpty()) {
            out.warn(QUERY, "no " + QUERY + ": " + EFFECT, fix(false));
        } else if (!pipeline.sendsHeartbeats()
                && pipeline.chain().heartbeatFilter().isEmpty()) {
            out.warn(INTERVAL, "no " + INTERVAL + ": " + EFFECT, "Set it to 1000.");
        } else if (needsQuery && !writesPublishedTable(pipeline, facts) && !pipeline.heartbeatMentions(MESSAGE)) {
            out.warn(QUERY, QUERY + " writes to no table of the slot's publication: " + EFFECT, fix(false));
        }
        if (needsQuery && !pipeline.settings().keyword(INITIAL, "").contains(MESSAGE)) {
            out.warn(INITIAL, "no message in " + INITIAL + ": after a restart " + EFFECT, fix(true));
        }
    }

    private static boolean writesPublishedTable(Pipeline pipeline, Facts facts) {
        return facts.database()
                .flatMap(Catalog::publication)
                .flatMap(Catalog.Publication::tables)
                .map(tables -> tables.stream().anyMatch(pipeline::heartbeatMentions))
                .orElse(true);
    }

    private static String fix(boolean transactional) {
        return "Use io.outboxcdc.router.OutboxConnector, which needs only " + INTERVAL
                + ", or set this option to SELECT " + MESSAGE + "(" + transactional + ", 'heartbeat', '').";
    }
}
