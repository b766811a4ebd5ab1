package io.outboxcdc.operations.schema;

import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What the scripts have installed for an outbox or an inbox.
 *
 * @param version of the newest script that ran; empty if nothing is installed
 * @param pending the scripts that have not finished in that version
 */
public record Installation(TableName table, Optional<SchemaVersion> version, List<String> pending) {

    /** How an installation compares with a release. */
    public enum State {
        NOT_INSTALLED,
        CURRENT,
        OUTDATED,
        INCOMPLETE,
        NEWER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public boolean exists() {
        return version.isPresent();
    }

    /** Compared with the bundled scripts. */
    public State state() {
        return comparedWith(SchemaVersion.BUNDLED);
    }

    State comparedWith(SchemaVersion release) {
        if (version.isEmpty()) {
            return State.NOT_INSTALLED;
        }
        int order = version.get().compareTo(release);
        if (order != 0) {
            return order < 0 ? State.OUTDATED : State.NEWER;
        }
        return pending.isEmpty() ? State.CURRENT : State.INCOMPLETE;
    }

    @Override
    public String toString() {
        return table
                + version.map(found -> " has schema version " + found).orElse(" is not installed")
                + (pending.isEmpty() ? "" : ", except for " + String.join(", ", pending));
    }
}
