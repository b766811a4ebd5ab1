package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.OffsetHistory.KeptWal;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.ServerHistory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** The server has system identifier 7, started at time 50, and its WAL ends at 900. */
class OffsetHistoryTest {
    private static final Instant NOW = Instant.ofEpochMilli(5000);

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            # case,                                   timeline, fork of 1, replayed to, offset, its timeline, its stream, lost from
            a lost slot,                              1,    ,    , 500, 1, 40,
            a crash,                                  1,    , 500, 500, 1, 40,
            a stream after a crash,                   1,    , 300, 500, 1, 60,
            a switchover,                             2, 500, 500, 500, 1, 60,
            a stream after a promotion,               2, 300, 300, 500, 2, 60,
            a lagging standby,                        2, 300, 300, 500, 1, 60, 300
            a restart after a restore,                2, 300,    , 500, 1, 40, 300
            a server that hides its history,          2,    , 300, 500, 1, 60, 300
            a server that hides everything,           2,    ,    , 500, 1, 60,
            a backup that was not promoted,           1,    , 300, 500, 1, 40, 300
            a timeline that is used again,            2, 300, 300, 500, 2, 40, 300
            an offset past the WAL,                   1,    ,    , 950, 1, 40, 900
            a backup from before a failover,          1,    ,    , 500, 2, 40, 500
            a restore to before a failover,           3, 600,    , 500, 2, 40, 500
            no timeline after an old promotion,       2, 300, 300, 500,  ,   ,
            no timeline past the WAL,                 2, 300, 300, 950,  ,   , 900
            a task on a standby after a crash,        1,    , 300, 500,  , 40,
            """)
    void onlyAnOffsetBeyondTheServersHistoryShowsLostWal(
            String name,
            long timeline,
            @Nullable Long fork,
            @Nullable Long replayed,
            long position,
            @Nullable Long storedTimeline,
            @Nullable Long stream,
            @Nullable Long lostFrom) {
        Map<String, Object> offset = new HashMap<>(Map.of(OffsetKey.COMMIT.key, position));
        Optional.ofNullable(storedTimeline).ifPresent(value -> OffsetKey.TIMELINE.put(offset, value));
        Optional.ofNullable(stream).ifPresent(value -> OffsetKey.STREAM.put(offset, Long.toString(value, 36)));

        assertThat(OffsetHistory.of(offset, server(timeline, fork, replayed)).lost())
                .isEqualTo(Optional.ofNullable(lostFrom)
                        .map(from -> new Divergence(new Lsn(from), new Lsn(position), NOW)));
    }

    @ParameterizedTest
    @CsvSource({"true, 300, false", "true, 301, true", "false, 300, true"})
    void keepalivesBeyondTheForkAreHarmlessOnlyWithExactlyOnce(boolean exactlyOnce, long quietSince, boolean lost) {
        Map<String, Object> offset = offsetAt(500, "7");
        OffsetKey.EXACTLY_ONCE.put(offset, exactlyOnce);
        OffsetKey.DELIVERY_GUARD.put(offset, true);
        OffsetKey.QUIET_SINCE.put(offset, quietSince);

        assertThat(OffsetHistory.of(offset, server(2, 300L, null)).lost().isPresent())
                .isEqualTo(lost);
    }

    @Test
    void theLabelsOfALossOutlastAnotherRecovery() {
        Map<String, Object> labels =
                OffsetHistory.of(offsetAt(500, "7"), server(2, 300L, null)).divergenceLabels();

        assertThat(labels)
                .isEqualTo(Map.of(
                        "outbox_abandoned_from", 300L, "outbox_abandoned_to", 500L, "outbox_abandoned_at", 5000L));
        assertThat(OffsetHistory.of(labels, server(2, 300L, null)).divergenceLabels())
                .isEqualTo(labels);
    }

    @Test
    void noLabelIsLeftForAnotherSystemOrATaskThatDoesNotKnowThem() {
        KeptWal server = server(2, 300L, null);

        assertThat(OffsetHistory.of(offsetAt(950, "8"), server).divergenceLabels())
                .isEmpty();
        assertThat(OffsetHistory.of(Map.of(OffsetKey.COMMIT.key, 950L), server).divergenceLabels())
                .isEmpty();
    }

    private static Map<String, Object> offsetAt(long position, String system) {
        return new HashMap<>(
                Map.of(OffsetKey.COMMIT.key, position, OffsetKey.TIMELINE.key, 1L, OffsetKey.SYSTEM_ID.key, system));
    }

    private static KeptWal server(long timeline, @Nullable Long fork, @Nullable Long replayed) {
        return new KeptWal(
                new ServerHistory("7", timeline, fork == null ? Map.of() : Map.of(1L, fork), 900),
                Optional.ofNullable(replayed).map(end -> new KeptWal.Replay(50, end)),
                NOW);
    }
}
