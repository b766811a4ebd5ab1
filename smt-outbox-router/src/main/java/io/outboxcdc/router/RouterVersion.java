package io.outboxcdc.router;

/** The version that Connect's plugin list and {@code outboxctl --version} show. */
final class RouterVersion {

    /** Independent of the Maven version, which users' builds and scripts name in coordinates and archive paths. */
    static final String VALUE = "0.3.0-SNAPSHOT";

    private RouterVersion() {}
}
