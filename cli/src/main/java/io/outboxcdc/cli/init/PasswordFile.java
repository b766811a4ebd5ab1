package io.outboxcdc.cli.init;

import io.outboxcdc.cli.console.UsageError;

import java.util.Map;

/** A file on the workers with the connector's database password. Unlike a variable, it can change without a worker restart. */
record PasswordFile(String path) {

    PasswordFile {
        if (!path.matches("(/[\\w.-]+){2,}")) {
            throw new UsageError(
                    "--password-file must be an absolute path of letters, digits, dots, hyphens and underscores, such as /opt/kafka/secrets/database.password.");
        }
    }

    String folder() {
        return path.substring(0, path.lastIndexOf('/'));
    }

    /** Replaces the connectors' password variable, and gives the worker a file provider unless it has one. */
    void addTo(Map<String, String> files, String variablePrefix) {
        files.replaceAll((file, text) -> file.endsWith(".json")
                ? text.replace("${env:" + variablePrefix + "DB_PASSWORD}", "${file:" + path + ":password}")
                : text);
        files.computeIfPresent(
                ServerFiles.WORKER,
                (file, text) -> text.replace(
                        "config.providers=env\n", "config.providers=env,file\n" + SecuredFiles.fileProvider(folder())));
    }

    /** What a worker needs besides the plugin. */
    String workerInputs(String variablePrefix) {
        return "%sDB_HOST, _PORT and _NAME. Write the line password=$%1$sDB_PASSWORD to %s"
                .formatted(variablePrefix, path);
    }
}
