package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.sql.PipelineNames;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** The two private files with a pipeline's passwords. A file that exists is read and never changed, so a run can be repeated. */
public final class SecretFiles {

    private static final SecureRandom RANDOM = new SecureRandom();

    /** Each login's key, in the workers' file for the connector and otherwise in the monitor's. */
    private static final Map<String, String> KEYS = Map.of(
            "cdc", "password",
            "monitor", "database.main.password",
            "maintenance", "database.main.upkeep.password",
            "recovery", "database.main.recovery.password");

    private static final String MONITOR = """
            # Private: start the monitor with this file. All options: docs/reference/slot-monitor.md
            state.file=%s-monitor.state
            http.token=%s
            databases=main
            database.main.jdbc.url=%s
            database.main.user=%s
            database.main.password=%s
            database.main.upkeep.user=%s
            database.main.upkeep.password=%s
            database.main.recovery.user=%s
            database.main.recovery.password=%s
            connect.clusters=main
            connect.main.url=%s
            connect.main.user=${env:CONNECT_USER:-}
            connect.main.password=${env:CONNECT_PASSWORD:-}
            connect.main.kafka.bootstrap.servers=%s
            """;

    private final Path folder;
    private final PipelineNames names;
    private final DatabaseAddress address;
    private final Map<String, String> environment;
    private final Map<String, String> passwords = new HashMap<>();

    public SecretFiles(Path folder, PipelineNames names, DatabaseAddress address, Map<String, String> environment) {
        this.folder = folder;
        this.names = names;
        this.address = address;
        this.environment = environment;
    }

    /** The name of the workers' file, as the connector's settings have it. */
    public static String workersFileName(String pipeline) {
        return (pipeline.equals(PipelineNames.STANDARD.name()) ? "database" : pipeline) + ".password";
    }

    public Path workersFile() {
        return folder.resolve(workersFileName(names.name()));
    }

    public Path monitorsFile() {
        return folder.resolve(names.name() + "-monitor.properties");
    }

    /** Gives each login the password of its file, or else of its variable, or else a new one. */
    public void supply(Logins logins) {
        for (String kind : Logins.KINDS) {
            Path file = kind.equals("cdc") ? workersFile() : monitorsFile();
            String exported = logins.exported(kind, environment);
            String password =
                    Files.exists(file) ? read(file).getProperty(labelled(KEYS.getOrDefault(kind, "")), "") : exported;
            if (Files.exists(file)
                    && (password.isEmpty() || !List.of("", password).contains(exported))) {
                throw new OperationException(file + " has no password for " + names.role(kind)
                        + ", or another than its variable. Nothing was changed. Choose a new --secrets-dir.");
            }
            passwords.put(kind, password.isEmpty() ? random() : password);
            logins.add(new Password(address, names.role(kind), password(kind), password.isEmpty()));
        }
    }

    /** Call it before the passwords are set, so that a failure cannot lose them. */
    public void write() {
        create(workersFile(), "password=" + escaped("cdc") + "\n");
        create(
                monitorsFile(),
                labelled(MONITOR)
                        .formatted(
                                names.name(),
                                random(),
                                url(),
                                names.role("monitor"),
                                escaped("monitor"),
                                names.role("maintenance"),
                                escaped("maintenance"),
                                names.role("recovery"),
                                escaped("recovery"),
                                Endpoint.CONNECT_URL.value(environment).orElse("${env:CONNECT_URL}"),
                                Endpoint.KAFKA_BOOTSTRAP_SERVERS
                                        .value(environment)
                                        .orElse("${env:KAFKA_BOOTSTRAP_SERVERS}")));
    }

    /** Each pipeline's database has a label of its own, so that one monitor can take several files. */
    private String labelled(String text) {
        String label = names.name().equals(PipelineNames.STANDARD.name()) ? "main" : names.name();
        return text.replaceAll("(?m)^(databases=|database\\.)main", "$1" + label);
    }

    private Properties read(Path file) {
        Properties entries = new Properties();
        try (Reader text = Files.newBufferedReader(file)) {
            entries.load(text);
        } catch (IOException | IllegalArgumentException e) {
            throw new OperationException("Cannot read " + file + " (" + e + "). Nothing was changed.", e);
        }
        if (!url().equals(entries.getProperty(labelled("database.main.jdbc.url"), url()))) {
            throw new OperationException(file + " is for another database. Nothing was changed."
                    + " Give a second service its own --name, and another server its own --secrets-dir.");
        }
        return entries;
    }

    private void create(Path file, String text) {
        try {
            if (Files.notExists(file)) {
                Files.createDirectories(folder);
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                Files.writeString(file, text);
            }
        } catch (IOException | UnsupportedOperationException e) {
            throw new OperationException(
                    "Cannot create the private file " + file + " (" + e + "). The database was not changed.", e);
        }
    }

    private String url() {
        return address.url().withoutCredentials().jdbcUrl();
    }

    private String password(String kind) {
        return passwords.getOrDefault(kind, "");
    }

    private String escaped(String kind) {
        return password(kind)
                .replaceAll("[\\\\ \t]", "\\\\$0")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
    }

    private static String random() {
        byte[] bytes = new byte[16];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
