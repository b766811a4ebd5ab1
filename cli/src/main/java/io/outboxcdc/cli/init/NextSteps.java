package io.outboxcdc.cli.init;

import io.outboxcdc.sql.PipelineNames;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What {@code init} prints for a pipeline on Kafka Connect: the numbered steps of docs/how-to/tls-and-kubernetes.md#generated-files.
 *
 * @param workerKnown whether the worker's settings were merged with its own
 */
record NextSteps(
        Path folder, PipelineFiles pipeline, Optional<PasswordFile> passwordFile, boolean secure, boolean workerKnown) {

    String text() {
        PipelineNames names = pipeline.names();
        return """
                Wrote the pipeline's files to %s.
                Rows inserted into %s will be published to %s<aggregate_type>.

                Continue with these steps of docs/how-to/tls-and-kubernetes.md#generated-files. Export JDBC_URL, CONNECT_URL,
                KAFKA_BOOTSTRAP_SERVERS, and the pipeline's address and passwords:
                  %4$sDB_HOST, %4$sDB_PORT, %4$sDB_NAME,
                  %4$sDB_PASSWORD, %4$sMONITOR_PASSWORD, %4$sMAINTENANCE_PASSWORD, %4$sRECOVERY_PASSWORD

                """.formatted(folder, names.outbox(), names.eventTopicPrefix(), pipeline.variablePrefix())
                + database()
                + workers()
                + services();
    }

    private String database() {
        return """
                2. Prepare the database, unless this pipeline already runs. Your DBA compares %s with the server,
                   and runs the first command. The database's owner runs the second.
                     psql -d DATABASE -f %s
                     outboxctl schema apply %s --writer YOUR_APPLICATION
                """.formatted(ServerFiles.POSTGRES, folder.resolve(ServerFiles.DBA), folder);
    }

    private String workers() {
        String prefix = pipeline.variablePrefix();
        StringBuilder step = new StringBuilder("3. Configure the workers. This affects all of their connectors.\n");
        if (!pipeline.atLeastOnce()) {
            step.append("""
                       The files enable exactly-once. Unless this check passes, rerun init with --force and without --exactly-once.
                       With several workers, see docs/how-to/install.md#enable-exactly-once for the order of restarts.
                         outboxctl doctor --exactly-once
                    """);
        }
        if (secure) {
            step.append("""
                       Your Kafka administrator creates the logins and ACLs with the first command.
                         bash %s "$KAFKA_BOOTSTRAP_SERVERS" admin.properties
                         export OUTBOXCTL_CONFIG="%s"
                    """.formatted(
                            folder.resolve("kafka-admin.sh"),
                            Path.of("$PWD").resolve(folder).resolve("outboxctl.properties")));
        }
        passwordFile.ifPresent(file -> step.append(
                "   On each worker, write the line password=$%sDB_PASSWORD to %s.\n".formatted(prefix, file.path())));
        if (!workerKnown) {
            step.append(
                    "   The config providers are commented out in %s. To add them, rerun init with --worker-config FILE --force.\n"
                            .formatted(WorkerFile.NAME));
        }
        return step
                + """
                   Append the settings, and restart each worker with the plugin and with %sDB_HOST, _PORT%s.
                     cat %s >> "$WORKER_CONFIG"
                """.formatted(
                                prefix,
                                passwordFile.isPresent() ? " and _NAME" : ", _NAME and _PASSWORD",
                                folder.resolve(WorkerFile.NAME));
    }

    private String services() {
        return """
                4. Deploy the connector:
                     outboxctl deploy %1$s
                5. Start the monitor, which also runs retention and slot recovery. SIZE is the space that WAL can use, such as 50GB.
                     slot-monitor %2$s --wal-volume SIZE
                6. Check the pipeline:
                     outboxctl doctor --connector %3$s

                A connector's role can replicate every database that it can connect to. To isolate services on a shared server,
                see docs/how-to/install.md#several-services.
                """.formatted(
                        folder.resolve(pipeline.connectorFiles()),
                        folder.resolve(PipelineFiles.MONITOR),
                        pipeline.names().name());
    }
}
