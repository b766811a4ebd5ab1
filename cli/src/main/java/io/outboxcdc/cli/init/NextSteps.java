package io.outboxcdc.cli.init;

import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.internal.task.ShellCommand;

import java.nio.file.Path;
import java.util.Set;

/**
 * What {@code init} prints for a pipeline on Kafka Connect: the commands of docs/how-to/tls-and-kubernetes.md#generated-files.
 *
 * @param files the names of the generated files
 */
record NextSteps(Path folder, PipelineFiles pipeline, String passwordFile, Set<String> files) {

    String text() {
        PipelineNames names = pipeline.names();
        String path = ShellCommand.quoted(folder.toString());
        return """
                Wrote the pipeline's files to %1$s, for %2$s.
                Rows inserted into %3$s will be published to %4$s<aggregate_type>.

                Follow docs/how-to/tls-and-kubernetes.md#generated-files, with the passwords in %5$sDB_PASSWORD,
                %5$sMONITOR_PASSWORD, %5$sMAINTENANCE_PASSWORD and %5$sRECOVERY_PASSWORD, and the first of them in %6$s.

                Your DBA creates the roles, and the database's owner installs the schema:
                     psql -d DATABASE -f %7$s
                     outboxctl schema apply %1$s --writer YOUR_APPLICATION
                %8$sDeploy the connector. Unless you have chosen an sslmode, it needs the server's CA certificate in database.sslrootcert.
                     outboxctl deploy %9$s
                Start the monitor, and check the pipeline. SIZE is the space that WAL can use, such as 50GB.
                     slot-monitor %10$s --wal-volume SIZE
                     outboxctl doctor --connector %11$s
                """.formatted(
                        path,
                        pipeline.database().url(),
                        names.outbox(),
                        names.eventTopicPrefix(),
                        pipeline.variablePrefix(),
                        passwordFile,
                        path + "/" + ServerFiles.DBA,
                        kafka(path),
                        path + "/" + pipeline.connectorFiles(),
                        path + "/" + PipelineFiles.MONITOR,
                        names.name());
    }

    private String kafka(String path) {
        StringBuilder steps = new StringBuilder();
        if (files.contains(SecuredFiles.SCRIPT)) {
            steps.append(
                    """
                    Your Kafka administrator creates the logins and ACLs with the first command:
                         bash %s "$KAFKA_BOOTSTRAP_SERVERS" admin.properties
                         export OUTBOXCTL_CONFIG=%s/outboxctl.properties
                    """.formatted(path + "/" + SecuredFiles.SCRIPT, folder.isAbsolute() ? path : "\"$PWD\"/" + path));
        }
        if (files.contains(SecuredFiles.WORKER)) {
            steps.append("""
                    Unless the workers have a login, give them this one, and restart them:
                         cat %s >> "$WORKER_CONFIG"
                    """.formatted(path + "/" + SecuredFiles.WORKER));
        }
        if (!pipeline.atLeastOnce()) {
            steps.append("The connector needs workers with exactly-once: docs/how-to/install.md#enable-exactly-once\n");
        }
        return steps.toString();
    }
}
