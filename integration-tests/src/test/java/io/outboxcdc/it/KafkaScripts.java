package io.outboxcdc.it;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The shell scripts of a Kafka installation for what a page shows: they note their arguments, and then one JVM runs all of
 * Kafka's own commands in their order. A JVM for each would take most of a test's time.
 */
public final class KafkaScripts {

    private static final Map<String, String> COMMANDS = Map.of(
            "kafka-acls.sh", "org.apache.kafka.tools.AclCommand",
            "kafka-configs.sh", "kafka.admin.ConfigCommand");

    private static final String NOTE = """
            #!/bin/sh
            previous=
            for word in "${0##*/}" "$@" ''; do
              # The script may overwrite or delete the file before the command runs.
              if [ "$previous" = --add-config-file ]; then
                copy=$(mktemp "$NOTED_COMMANDS.XXXXXX") && cp "$word" "$copy" && word=$copy
              fi
              printf '%s\\0' "$word"
              previous=$word
            done >> "$NOTED_COMMANDS"
            """;

    private KafkaScripts() {}

    /** Runs shell scripts, and then the commands of Kafka that they have called. */
    static void run(Path folder, List<String> scripts, Map<String, String> variables)
            throws IOException, InterruptedException {
        Path bin = Files.createDirectories(folder.resolve("bin"));
        for (String script : COMMANDS.keySet()) {
            Files.writeString(bin.resolve(script), NOTE);
            Files.setPosixFilePermissions(bin.resolve(script), PosixFilePermissions.fromString("rwx------"));
        }
        Path noted = folder.resolve("noted-commands");
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("NOTED_COMMANDS", noted.toString());
        environment.put("PATH", bin + ":" + System.getenv("PATH"));
        for (String script : scripts) {
            Shell.run(script, environment);
        }
        Path classes = Path.of(KafkaScripts.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
        Shell.run(
                "cd \"$FOLDER\" && \"$JAVA\" -XX:TieredStopAtLevel=1 -cp \"$CLASS_PATH\" "
                        + KafkaScripts.class.getName() + " \"$NOTED_COMMANDS\"",
                Map.of(
                        "FOLDER", folder.toString(),
                        "JAVA",
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                        "CLASS_PATH", TestHome.path().resolve("dev/local-broker/target/kafka") + "/*:" + classes,
                        "NOTED_COMMANDS", noted.toString()));
    }

    /** Each command ends the JVM by itself when it fails. */
    public static void main(String[] args) throws ReflectiveOperationException, IOException {
        List<String> words = new ArrayList<>();
        for (String word : Files.readString(Path.of(args[0])).split("\0", -1)) {
            if (!word.isEmpty()) {
                words.add(word);
            } else if (!words.isEmpty()) {
                runOne(words.remove(0), words.toArray(String[]::new));
                words.clear();
            }
        }
    }

    private static void runOne(String script, String... arguments) throws ReflectiveOperationException {
        try {
            Class.forName(COMMANDS.get(script))
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(script + " " + String.join(" ", arguments), e);
        }
    }
}
