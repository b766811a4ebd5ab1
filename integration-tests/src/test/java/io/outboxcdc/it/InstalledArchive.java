package io.outboxcdc.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The unpacked release archive. */
record InstalledArchive(Path home) {

    static InstalledArchive unpack(Path target) throws IOException, InterruptedException {
        String name = "outbox-cdc-" + TestHome.projectVersion();
        Shell.run("tar xzf dist/target/$NAME.tar.gz -C \"$TARGET\"", Map.of("NAME", name, "TARGET", target.toString()));
        return new InstalledArchive(target.resolve(name));
    }

    /** Starts the monitor or the relay through its launcher. */
    LoggedProcess start(String program, Map<String, String> environment, Map<String, String> settings)
            throws IOException {
        Path file = Files.writeString(
                Files.createTempFile(home, program, ".properties"), SecuredPipeline.text(settings) + "http.port=0\n");
        return LoggedProcess.start(
                home, environment, home.resolve("bin/" + program).toString(), file.toString());
    }
}
