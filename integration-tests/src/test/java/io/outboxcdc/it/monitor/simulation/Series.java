package io.outboxcdc.it.monitor.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The stalls of the forecast's backtest. Each runs until its WAL has used the space, unless its load ends. */
enum Series {
    CHECKPOINTS(3072, 300),
    JOB_EVERY_2_MINUTES(3072, 120),
    JOB_EVERY_15_MINUTES(8192, 900),
    JOB_EVERY_HOUR(24_576, 3600),
    ONE_BULK_LOAD(8192, 1300),
    DAY_AND_NIGHT(150_000, Day.SECONDS),
    LOAD_THAT_ENDS(3072, 600),
    LOAD_THAT_RISES(20_480, 1800),
    SLOW_CONSUMER(2048, 60),
    SLOW_CONSUMER_WITH_JOB(2048, 120),
    MONITOR_RESTARTS(3072, 120),
    MONITOR_STARTS_LATE(4096, 120),
    RECORDED_PGBENCH(256, 300),
    RECORDED_JOB(420, 120);

    private static final int BEFORE_STALL = 600;
    private static final int LATE_START = 300;

    /** The disk's size, or the slot's limit. */
    final long space;

    /** The load's period. For a load without one, half of the time after which it has shown its lasting rate. */
    private final int periodSeconds;

    Series(int megabytes, int periodSeconds) {
        this.space = megabytes * Sample.MB;
        this.periodSeconds = periodSeconds;
    }

    private WalLoad load() {
        return switch (this) {
            case CHECKPOINTS -> WalLoad.steady(0.5).plus(WalLoad.checkpoints(3));
            case JOB_EVERY_2_MINUTES, MONITOR_RESTARTS, MONITOR_STARTS_LATE, SLOW_CONSUMER_WITH_JOB ->
                WalLoad.steady(0.002).plus(WalLoad.job(120, 30, 240));
            case JOB_EVERY_15_MINUTES -> WalLoad.steady(0.05).plus(WalLoad.job(900, 120, 600));
            case JOB_EVERY_HOUR -> WalLoad.steady(0.05).plus(WalLoad.job(3600, 300, 2048));
            case ONE_BULK_LOAD -> WalLoad.steady(0.5).plus(WalLoad.between(1200, 1300, 20));
            case DAY_AND_NIGHT -> WalLoad.dayAndNight(0.3);
            case LOAD_THAT_ENDS -> WalLoad.steady(0.002).plus(WalLoad.between(-BEFORE_STALL, 600, 2));
            case LOAD_THAT_RISES -> WalLoad.steady(0.1).plus(WalLoad.between(3600, Integer.MAX_VALUE, 5));
            case SLOW_CONSUMER -> WalLoad.steady(2);
            case RECORDED_PGBENCH -> WalLoad.recorded("pgbench");
            case RECORDED_JOB -> WalLoad.recorded("job");
        };
    }

    /** A sample every five seconds, or every minute for a stall of several days. The stall begins at second 0. */
    @SuppressWarnings("EnumOrdinal") // only seeds the noise
    List<Sample> samples() {
        WalLoad load = load();
        SplittableRandom random = new SplittableRandom(ordinal());
        SlotModel slot = new SlotModel();
        List<Sample> samples = new ArrayList<>();
        for (int second = -BEFORE_STALL; this != LOAD_THAT_ENDS || second <= 3 * 3600; second++) {
            double noise = name().startsWith("RECORDED") ? 1 : random.nextDouble(0.7, 1.3);
            slot.write(second, (long) (load.megabytesAt(second) * noise * Sample.MB), false);
            if (second < 0 || isSlowConsumer()) {
                slot.read(second < 0 ? Sample.GB : 3 * Sample.MB / 2, true);
            } else {
                slot.disconnect();
            }
            if (second % 60 == 0 && (second <= 0 || isSlowConsumer())) {
                slot.flush();
            }
            if (second % interval() == 0) {
                Sample sample = slot.sample(second, 0);
                samples.add(sample);
                if (sample.retained() >= space) {
                    break;
                }
            }
        }
        return samples;
    }

    int interval() {
        return this == DAY_AND_NIGHT ? 60 : 5;
    }

    boolean isSlowConsumer() {
        return this == SLOW_CONSUMER || this == SLOW_CONSUMER_WITH_JOB;
    }

    /** A monitor that restarts is down for 30 s in every 200 s. */
    boolean isMonitorDown(int second) {
        return (this == MONITOR_RESTARTS && second > 0 && second % 200 >= 170)
                || (this == MONITOR_STARTS_LATE && second < LATE_START);
    }

    /** When the monitor has seen two periods of the stall. */
    int judgedFrom() {
        return (this == MONITOR_STARTS_LATE ? LATE_START : 0) + 2 * periodSeconds;
    }
}
