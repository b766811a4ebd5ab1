package io.outboxcdc.it.sql.inbox;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxGap;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.InboxRetention;
import io.outboxcdc.client.inbox.ReceivingConsumer;
import io.outboxcdc.client.inbox.RetryPolicy;
import io.outboxcdc.sql.SqlScripts;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetCommitCallback;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Restores of the consumer's database, combined with what can happen to a group. {@code ConsumerFailoverIT} uses a real broker. */
@Tag("ci")
class InboxLostCommitsIT extends InboxFixture {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final List<String> TABLES = List.of("inbox", "inbox_message", "inbox_offset", "effect");

    /** Offsets have gaps, as after compaction, so that ranges often cross the segments of {@code inbox_offset}. */
    private static final long STEP = 1_500;

    private final List<Integer> log = new ArrayList<>();
    private final Map<TopicPartition, OffsetAndMetadata> groupOffsets = new HashMap<>();
    private long logStart;
    private int sent;
    private int failing = -1;

    @BeforeEach
    void numberEffects() throws SQLException {
        database.run("ALTER TABLE effect ADD seq int GENERATED ALWAYS AS IDENTITY");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anySequenceOfRestoresCrashesRebalancesAndResetsLeavesEachEffectOnce(int seed) throws Exception {
        Random random = new Random(seed);
        Member member = new Member(BILLING);
        backUp();
        for (int step = 0; step < 40; step++) {
            switch (random.nextInt(10)) {
                case 0 -> backUp();
                case 1, 2 -> restore();
                case 3 -> member = new Member(BILLING);
                case 4 -> {
                    new Member(BILLING).consume(2);
                    member.reassign();
                }
                case 5 -> {
                    new Member(BILLING).consume(1);
                    groupOffsets.put(PARTITION, new OffsetAndMetadata(STEP * Math.max(0, log.size() - 3)));
                    member = new Member(BILLING).consume(0);
                }
                default -> {
                    send(1);
                    member.pollOnce(random.nextBoolean());
                }
            }
        }

        member.consume(1);

        assertThat(effects()).isEqualTo(log);
    }

    @Test
    @Tag("smoke")
    void aSkipByAnOperatorSurvivesTheLossOfLaterCommits() throws Exception {
        new Member(BILLING).consume(2);
        send(2);
        groupOffsets.put(PARTITION, new OffsetAndMetadata(4 * STEP));
        backUp();
        Member member = new Member(BILLING).consume(1);

        restore();
        member.consume(1);

        assertThat(effects()).containsExactly(0, 1, 4, 5);
    }

    @Test
    void aPartitionThatIsIdleAfterAResetStaysProtected() throws Exception {
        backUp();
        new Member(BILLING).consume(2);
        groupOffsets.put(PARTITION, new OffsetAndMetadata(2 * STEP));
        new Member(BILLING).consume(0);

        restore();
        new Member(BILLING).consume(0);

        assertThat(effects()).containsExactly(0, 1);
    }

    @Test
    void neitherRetentionNorAnotherNameNorCopiedMetadataCausesARewind() throws Exception {
        new Member(BILLING).consume(2);
        assertThat(InboxRetention.of(owner, "billing", Duration.ofNanos(1)).forget())
                .isEqualTo(2);
        new Member(BILLING).consume(1);
        send(1);
        groupOffsets.replaceAll((partition, offset) -> new OffsetAndMetadata(4 * STEP, offset.metadata()));
        new Member(BILLING).consume(1);
        new Member(Inbox.of("renamed")).consume(1);

        assertThat(effects()).containsExactly(0, 1, 2, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DROP TABLE inbox_offset", "REVOKE UPDATE ON inbox_offset FROM inbox_consumer"})
    void itRunsWithoutTheTableAndUsesItAfterTheUpgrade(String before) throws Exception {
        database.run(before);
        Member member = new Member(BILLING).consume(2);

        database.install(SqlScripts.bundled().only("70_inbox.sql"));
        backUp();
        member.reassign();
        member.consume(2);
        restore();
        member.consume(1);

        assertThat(effects()).isEqualTo(log);
        assertThat(member.receiver.counts().repeats()).isZero();
    }

    @Test
    void aRestoreFromBeforeTheUpgradeIsNoticedToo() throws Exception {
        backUp();
        Member member = new Member(BILLING).consume(2);

        restore();
        database.run("DROP TABLE inbox_offset");
        member.consume(1);

        assertThat(effects()).isEqualTo(log);
    }

    @Test
    void aLostFailedMessageIsRereadBeforeItsFollowers() throws Exception {
        backUp();
        failing = 0;
        Member member = new Member(BILLING).consume(2);

        restore();
        member.consume(1);

        assertThat(database.query("SELECT message_id FROM inbox_message ORDER BY seq"))
                .containsExactly("0", "1", "2");
    }

    @Test
    void aRewindToExpiredRecordsWaitsForAReset() throws Exception {
        backUp();
        Member member = new Member(BILLING).consume(4);

        restore();
        logStart = 2 * STEP;

        send(1);
        IntStream.range(0, 3).forEach(poll -> member.pollOnce(true));
        assertThat(member.receiver.gaps()).extracting(InboxGap::last).containsExactly(logStart - 1);
        assertThat(effects()).isEmpty();

        groupOffsets.put(PARTITION, new OffsetAndMetadata(logStart));
        new Member(BILLING).consume(0);

        assertThat(effects()).containsExactly(2, 3, 4);
    }

    @Test
    void aCommitThatIsRetriedAfterARewindSkipsNothing() throws Exception {
        backUp();
        new Member(BILLING).consume(3);
        restore();

        Member crashing = new Member(BILLING);
        crashing.pollOnce(false);
        crashing.attached.commitSync(Map.of(PARTITION, new OffsetAndMetadata(3 * STEP)));
        new Member(BILLING).consume(0);

        assertThat(effects()).isEqualTo(log);
    }

    @Test
    void aZombieConsumerCausesNoRewindAndNoSecondRow() throws Exception {
        Member replaced = new Member(BILLING).consume(1);
        Member successor = new Member(BILLING).consume(9);

        replaced.consume(0);
        successor.consume(1);

        assertThat(effects()).isEqualTo(log);
        assertThat(successor.receiver.counts().repeats()).isZero();
        assertThat(database.query("SELECT segment FROM inbox_offset")).containsExactly("3");
    }

    private void send(int count) {
        IntStream.range(0, count).forEach(i -> log.add(sent++));
    }

    private List<Integer> effects() throws SQLException {
        return database.query("SELECT message_id FROM effect ORDER BY seq").stream()
                .map(Integer::valueOf)
                .toList();
    }

    private void backUp() throws SQLException {
        for (String table : TABLES) {
            database.run("DROP TABLE IF EXISTS %1$s_backup; CREATE TABLE %1$s_backup AS TABLE %1$s".formatted(table));
        }
    }

    private void restore() throws SQLException {
        for (String table : TABLES) {
            database.run(
                    "DELETE FROM %1$s; INSERT INTO %1$s OVERRIDING SYSTEM VALUE TABLE %1$s_backup".formatted(table));
        }
    }

    /** A member of the group, with a poll loop as the manual describes it. */
    private final class Member extends MockConsumer<byte[], byte[]> {
        final InboxReceiver receiver;
        final ReceivingConsumer attached;

        Member(Inbox inbox) {
            super("none");
            receiver = InboxReceiver.of(consumer, inbox, RetryPolicy.forever(), (connection, message) -> {
                assertThat(Integer.parseInt(message.id())).isNotEqualTo(failing);
                effect(inbox, message.id()).apply(connection);
            });
            attached = receiver.attach(this);
            attached.subscribe(List.of(PARTITION.topic()));
            reassign();
        }

        void reassign() {
            rebalance(List.of());
            rebalance(List.of(PARTITION));
            seek(
                    PARTITION,
                    groupOffsets
                            .getOrDefault(PARTITION, new OffsetAndMetadata(0))
                            .offset());
        }

        /** Sends more records, and reads to the end. */
        Member consume(int more) {
            send(more);
            int polls = 0;
            do {
                assertThat(polls++).isLessThan(log.size() + 5);
                pollOnce(true);
            } while (nextIndex() < log.size());
            return this;
        }

        private int nextIndex() {
            return (int) ((position(PARTITION) + STEP - 1) / STEP);
        }

        void pollOnce(boolean commit) {
            ConsumerRecords<byte[], byte[]> records = attached.poll(Duration.ZERO);
            for (ConsumerRecord<byte[], byte[]> record : records) {
                try {
                    attached.receive(record);
                } catch (SQLException e) {
                    attached.seek(PARTITION, record.offset());
                    break;
                }
            }
            if (commit && !records.isEmpty()) {
                attached.commitSync();
            }
        }

        @Override
        public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
            updateBeginningOffsets(Map.of(PARTITION, logStart));
            if (position(PARTITION) < logStart) {
                seek(PARTITION, logStart);
            }
            int from = paused().isEmpty() ? nextIndex() : log.size();
            for (int index = from; index < Math.min(from + 3, log.size()); index++) {
                var record = new ConsumerRecord<>(PARTITION.topic(), 0, index * STEP, new byte[1], new byte[1]);
                record.headers().add("id", log.get(index).toString().getBytes(UTF_8));
                addRecord(record);
            }
            return super.poll(timeout);
        }

        @Override
        public synchronized Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions) {
            return Map.copyOf(groupOffsets);
        }

        @Override
        public synchronized void commitAsync(
                Map<TopicPartition, OffsetAndMetadata> offsets, OffsetCommitCallback callback) {
            groupOffsets.putAll(offsets);
        }
    }
}
