package io.outboxcdc.stack;

import com.sun.security.auth.module.UnixSystem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The operating system account for PostgreSQL's programs, which refuse to run as root. */
enum PostgresAccount {

    /** The user of this JVM. */
    SAME(""),

    /** An unmapped user in a new user namespace, who still accesses files as root. */
    NAMESPACE("unshare -U"),

    /** The user {@code nobody}, for systems that forbid user namespaces, as most containers do. */
    NOBODY("setpriv --reuid=65534 --regid=65534 --clear-groups");

    private static final int NOBODY_ID = 65_534;

    private final String prefix;

    PostgresAccount(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the first account that works on this machine. */
    static PostgresAccount find() {
        if (new UnixSystem().getUid() != 0) {
            return SAME;
        }
        if (!System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("linux")) {
            throw new StackException("PostgreSQL refuses to run as root. Start as an ordinary user.");
        }
        if (NAMESPACE.works()) {
            return NAMESPACE;
        }
        if (NOBODY.works()) {
            return NOBODY;
        }
        throw new StackException(
                "PostgreSQL refuses to run as root, and neither 'unshare -U' nor 'setpriv' works here. Run as an"
                        + " ordinary user, or use an existing database with --jdbc-url.");
    }

    private boolean works() {
        try {
            return SilentProcess.run(running(List.of("sh", "-c", "[ \"$(id -u)\" -ne 0 ]"))) == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** The command that runs {@code command} as this account. */
    List<String> running(List<String> command) {
        return Stream.concat(Stream.of(prefix.split(" ", -1)).filter(word -> !word.isEmpty()), command.stream())
                .toList();
    }

    /** Whether the account accesses files as another user, and so cannot enter root's private folders. */
    boolean isOtherUser() {
        return this == NOBODY;
    }

    /** Creates a folder that is private to the account, and lets the account traverse the parent folder. */
    void createOwnFolder(Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        if (isOtherUser()) {
            Files.setAttribute(folder, "unix:uid", NOBODY_ID);
            // Add only the execute permission, because the parent may be one of the user's own folders.
            Set<PosixFilePermission> parentPermissions = Files.getPosixFilePermissions(folder.getParent());
            parentPermissions.addAll(PosixFilePermissions.fromString("--x--x--x"));
            Files.setPosixFilePermissions(folder.getParent(), parentPermissions);
        }
    }
}
