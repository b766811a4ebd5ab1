package io.outboxcdc.it.monitor.simulation;

/** Loads that the monitor has seen before a stall. Second 0 is a Monday's midnight. */
enum RepeatingLoad {
    STEADY(3, 30),
    NIGHTLY_JOB(3, 30),
    HOURLY_JOB(3, 4),
    DAY_AND_NIGHT(3, 15),
    OFFICE_HOURS(3, 20),
    NIGHTLY_AND_HOURLY_JOBS(3, 30),
    NIGHTLY_JOB_THAT_VARIES(3, 45),
    WORKING_WEEK(12, 60);

    private static final int HOUR = 3600;

    /** How many days precede the day of the stall. */
    final int days;

    final long space;

    RepeatingLoad(int days, int gigabytes) {
        this.days = days;
        this.space = gigabytes * Sample.GB;
    }

    WalLoad load() {
        WalLoad quiet = WalLoad.steady(0.05);
        WalLoad nightly = daily(2 * HOUR, 3 * HOUR, 8);
        WalLoad hourly = WalLoad.job(HOUR, 300, 2048);
        WalLoad office = daily(8 * HOUR, 18 * HOUR, 1);
        return switch (this) {
            case STEADY -> WalLoad.steady(0.5).plus(WalLoad.checkpoints(3));
            case NIGHTLY_JOB -> quiet.plus(nightly);
            case HOURLY_JOB -> quiet.plus(hourly);
            case DAY_AND_NIGHT -> WalLoad.dayAndNight(0.3);
            case OFFICE_HOURS -> quiet.plus(office);
            case NIGHTLY_AND_HOURLY_JOBS -> quiet.plus(nightly).plus(hourly);
            // It starts up to 20 minutes late, and its rate differs by up to a tenth from the usual.
            case NIGHTLY_JOB_THAT_VARIES ->
                quiet.plus(second ->
                        (0.9 + day(second) * 7 % 3 * 0.1) * nightly.megabytesAt(second - day(second) * 13 % 21 * 60));
            case WORKING_WEEK -> quiet.plus(second -> day(second) % 7 < 5 ? office.megabytesAt(second) : 0);
        };
    }

    private static int day(int second) {
        return second / Day.SECONDS;
    }

    private static WalLoad daily(int from, int until, double rate) {
        return second -> WalLoad.between(from, until, rate).megabytesAt(Math.floorMod(second, Day.SECONDS));
    }
}
