package io.outboxcdc.it.monitor.simulation;

/**
 * A slot at one time, recorded or simulated.
 *
 * @param pid of the walsender; 0 while the slot is inactive
 * @param writerSeconds the age of the open transaction; 0 without one
 * @param events written to a quiet outbox so far
 */
record Sample(int second, long head, long restart, long confirmed, long sent, int pid, int writerSeconds, long events) {

    static final long MB = 1 << 20;
    static final long GB = 1 << 30;

    long retained() {
        return head - restart;
    }
}
