package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.StandbyNames;
import io.outboxcdc.pipeline.postgres.slot.SynchronousCommits.Sender;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.OptionalDouble;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class SynchronousCommitsTest {

    /** The client {@code db2} is a standby, and {@code reports} a subscription. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                            | setting   | default | wait | clients                        | delay | finding
            no synchronous replication        | ''        | true    |      | connector=async db2=async      | false | none
            a named standby                   | db2       | true    | 60   | connector=async db2=sync       | false | none
            a named subscription              | reports   | true    | 60   | connector=async reports=sync   | false | none
            the connector came first          | *         | true    |      | connector=sync db2=potential   | true  | ERROR
            the standby came first            | *         | true    | 60   | connector=potential db2=sync   | false | WARNING
            a prompt subscription came first  | *         | true    | 0.2  | reports=sync                   | false | WARNING
            a slow subscription came first    | *         | true    | 9    | reports=sync db2=potential     | true  | ERROR
            a quorum without the connector    | ANY 1 (*) | true    | 0.1  | connector=quorum db2=quorum    | false | WARNING
            a quorum without the subscription | ANY 1 (*) | true    | 9    | reports=quorum db2=quorum      | false | WARNING
            a quorum of shards                | ANY 1 (*) | true    |      | connector=quorum shard=quorum  | true  | ERROR
            a backup is no standby            | ANY 1 (*) | true    |      | connector=quorum backup=async  | true  | ERROR
            nothing is connected yet          | *         | true    |      | ''                             | false | ERROR
            commits do not wait by default    | *         | false   |      | connector=sync                 | false | WARNING
            a session has opted in            | *         | false   | 1    | connector=sync                 | true  | ERROR
            the standby reconnects            | db2       | true    | 2    | connector=async                | false | none
            the standby is down               | db2       | true    | 9    | connector=async                | true  | WARNING
            the states are hidden             | *         | true    |      | connector= db2=                | false | WARNING
            """)
    void onlyAWaitForAnUnintendedOrAbsentClientIsADelay(
            String name,
            String setting,
            boolean byDefault,
            @Nullable Double wait,
            String clients,
            boolean delayed,
            String severity) {
        SynchronousCommits commits = new SynchronousCommits(
                StandbyNames.parse(setting),
                byDefault,
                wait == null ? OptionalDouble.empty() : OptionalDouble.of(wait),
                Stream.of(clients.split(" ", -1))
                        .filter(client -> !client.isEmpty())
                        .map(SynchronousCommitsTest::sender)
                        .toList());

        assertThat(commits.delay().isPresent()).isEqualTo(delayed);
        assertThat(commits.finding().map(found -> found.level().name()).orElse("none"))
                .isEqualTo(severity);
    }

    private static Sender sender(String client) {
        String[] parts = client.split("=", -1);
        boolean connector = parts[0].equals("connector") || parts[0].equals("shard");
        return new Sender(
                connector ? StandbyNames.CONNECTOR : parts[0],
                parts[0],
                connector || parts[0].equals("reports"),
                parts[1],
                0);
    }
}
