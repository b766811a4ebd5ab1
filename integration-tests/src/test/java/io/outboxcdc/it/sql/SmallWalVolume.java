package io.outboxcdc.it.sql;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A small volume for the WAL of a server of its own. Whoever may mount gets a real one, which fills up and stops the server;
 * for others it is a folder, which is full when it holds as much.
 */
public final class SmallWalVolume implements AutoCloseable {

    public static final int MEGABYTES = 192;
    public static final long BYTES = MEGABYTES * 1024L * 1024;

    private final Path folder;
    private final boolean mounted;

    private SmallWalVolume(Path folder, boolean mounted) {
        this.folder = folder;
        this.mounted = mounted;
    }

    public static SmallWalVolume in(Path parent) throws IOException {
        Path folder = Files.createDirectory(parent.resolve("wal"));
        boolean mounted = succeeds(
                "mount", "-t", "tmpfs", "-o", "mode=700,size=" + MEGABYTES + "m", "outbox-wal", folder.toString());
        return new SmallWalVolume(folder, mounted);
    }

    /** The options of a database that has its WAL here, in small segments, so that the volume is full to the last megabyte. */
    public Map<String, String> initdb() {
        return Map.of("waldir", folder.toString(), "wal-segsize", "1");
    }

    /** Whether it is a real volume, which can be full. */
    public boolean isMounted() {
        return mounted;
    }

    /** Makes a real volume twice as large. */
    public void enlarge() throws IOException {
        if (!succeeds("mount", "-o", "remount,size=" + 2 * MEGABYTES + "m", folder.toString())) {
            throw new IOException(folder + " cannot be enlarged");
        }
    }

    /** A server of version 17 that has its WAL here. */
    EmbeddedServer start(Map<String, String> settings) throws IOException {
        EmbeddedPostgres.Builder builder = PostgresVersion.PG17.server();
        initdb().forEach(builder::setLocaleConfig);
        settings.forEach(builder::setServerConfig);
        return EmbeddedServer.start(builder);
    }

    /** The line of the monitor's configuration that tells of the volume. */
    public String setting() {
        return mounted ? "database.shop.wal.path=" + folder : "database.shop.wal.volume=" + MEGABYTES + "MB";
    }

    public long used() {
        File[] segments = folder.toFile().listFiles(File::isFile);
        return segments == null
                ? 0
                : Stream.of(segments).mapToLong(File::length).sum();
    }

    @Override
    public void close() throws IOException {
        if (mounted && !succeeds("umount", folder.toString())) {
            throw new IOException(folder + " cannot be unmounted");
        }
    }

    private static boolean succeeds(String... command) throws IOException {
        Process process = new ProcessBuilder(List.of(command))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            return process.waitFor(3, TimeUnit.MINUTES) && process.exitValue() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted at " + command[0], e);
        }
    }
}
