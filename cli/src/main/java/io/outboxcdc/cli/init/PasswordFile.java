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

    /** Replaces the connectors' password variable. */
    void addTo(Map<String, String> files, String variablePrefix) {
        files.replaceAll((file, text) -> file.endsWith(".json")
                ? text.replace("${env:" + variablePrefix + "DB_PASSWORD}", "${file:" + path + ":password}")
                : text);
    }
}
