package io.outboxcdc.monitor.core;

/** Forwards to the shared rules. */
public final class SecretRules {
    private SecretRules() {}

    public static boolean isNamed(String setting) {
        return io.outboxcdc.admin.check.SecretRules.isNamed(setting);
    }
}
