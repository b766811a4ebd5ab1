package io.outboxcdc.bench.router;

/** Both routers' costs for the records of one case. */
public record CaseResult(RouterCase work, Cost ours, Cost stock) {

    /** Our time divided by the stock router's; below 1 is faster. */
    public double timeRatio() {
        return ours.nanos() / stock.nanos();
    }

    /** Our allocation divided by the stock router's. */
    public double allocationRatio() {
        return ours.bytes() / stock.bytes();
    }
}
