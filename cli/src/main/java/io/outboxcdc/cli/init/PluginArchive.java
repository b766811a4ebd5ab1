package io.outboxcdc.cli.init;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.router.OutboxConverter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.Stream;

/** The Connect plugin of this installation. */
record PluginArchive(Path folder, String fileName, String version, String sha512sum) {

    private static final int TAG_DIGITS = 12;

    /** Finds the archive in {@code home}, which is an unpacked release or a built checkout. */
    static PluginArchive in(Path home) throws IOException {
        String version = new OutboxConverter().version();
        String name = "smt-outbox-router-" + version + "-plugin.tar.gz";
        Path folder = Stream.of("plugin", "smt-outbox-router/target")
                .map(home::resolve)
                .filter(candidate -> Files.isRegularFile(candidate.resolve(name)))
                .findFirst()
                .orElseThrow(() -> new CommandFailure("--kubernetes needs the plugin archive " + name + ", which "
                        + home + " does not have. Run the command from the release archive or a built checkout."));
        try {
            byte[] digest = MessageDigest.getInstance("SHA-512").digest(Files.readAllBytes(folder.resolve(name)));
            return new PluginArchive(folder, name, version, HexFormat.of().formatHex(digest));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This Java runtime has no SHA-512.", e);
        }
    }

    /** Changes with the archive's content, because Strimzi restarts workers only when their resource changes. */
    String imageTag() {
        return version + "-" + sha512sum.substring(0, TAG_DIGITS);
    }
}
