package io.outboxcdc.monitor.config;

import io.outboxcdc.service.ConfigurationFile;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The logins that were installed with a monitor's role, and the variables from which {@code schema apply --set-passwords} set their
 * passwords. Another role has none, so a monitor that is pointed at any server does not start to delete because of a shell's variables.
 *
 * @param prefix of the roles: empty, or a pipeline's name and an underscore
 */
public record InstalledLogins(String prefix) {

    private static final Pattern MONITOR = Pattern.compile("((?:[a-z0-9_]+_)?)outbox_monitor");

    public static Optional<InstalledLogins> of(String monitorRole) {
        Matcher role = MONITOR.matcher(monitorRole);
        return role.matches() ? Optional.of(new InstalledLogins(role.group(1))) : Optional.empty();
    }

    /** {@code kind} is monitor, maintenance or recovery. */
    public String variable(String kind) {
        return ("outbox_" + prefix + kind + "_password").toUpperCase(Locale.ROOT);
    }

    Optional<String> password(ConfigurationFile file, String kind) {
        return Optional.ofNullable(file.environment().get(variable(kind))).filter(text -> !text.isEmpty());
    }

    /** Adds a login whose password is exported. A user in the file takes precedence, and an empty one turns the job off. */
    void addTo(ConfigurationFile file, String kind, String userKey, String passwordKey) {
        if (file.entries().containsKey(userKey) || file.has(passwordKey)) {
            return;
        }
        password(file, kind).ifPresent(password -> {
            file.set(userKey, prefix + "outbox_" + kind);
            file.set(passwordKey, password);
        });
    }
}
