package io.outboxcdc.stack;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The PostgreSQL programs, and the account that they run as. */
record PostgresPrograms(PostgresBinaries binaries, PostgresAccount account) {

    /** Selects an account, and unpacks the programs into a folder that the account can read. */
    static PostgresPrograms find(Path cache, Path ownCopy) {
        PostgresAccount account = PostgresAccount.find();
        // The cache may be inside a folder that only root can enter, such as root's home.
        return new PostgresPrograms(
                PostgresBinaries.unpacked(account.isOtherUser() ? ownCopy : cache, ownCopy), account);
    }

    List<String> command(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(binaries.program(program));
        command.addAll(List.of(arguments));
        return account.running(command);
    }
}
