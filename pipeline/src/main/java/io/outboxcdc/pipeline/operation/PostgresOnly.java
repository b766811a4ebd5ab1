package io.outboxcdc.pipeline.operation;

import io.outboxcdc.pipeline.model.Pipeline;

/** Keeps the commands that read PostgreSQL from running against a MySQL or MariaDB connector. */
public final class PostgresOnly {

    private PostgresOnly() {}

    public static Pipeline require(Pipeline pipeline) {
        if (pipeline.readsBinlog()) {
            throw new OperationException("This command needs PostgreSQL, but the connector reads MySQL or MariaDB."
                    + " Only deploy and tail support it; see docs/how-to/use-mysql.md.");
        }
        return pipeline;
    }
}
