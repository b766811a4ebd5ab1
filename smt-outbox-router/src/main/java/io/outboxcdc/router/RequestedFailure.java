package io.outboxcdc.router;

/**
 * Carries the failure that an option asks for at an invalid or updated row. As with the stock router, {@code errors.tolerance} decides
 * whether that row is skipped. Every other failure of the router stops the task.
 */
final class RequestedFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final RuntimeException failure;

    RequestedFailure(RuntimeException failure) {
        super(failure);
        this.failure = failure;
    }
}
