package io.outboxcdc.sql.internal.task;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * KAFKA-20734, by which a partition without a leader misses its transaction marker. Brokers report only the metadata levels that they
 * support, which all patch releases of a minor version share. The operator therefore has to declare a fixed release.
 */
public final class MarkerDefect {

    public static final String OPTION = "fixed.broker.version";

    /** With the value {@link #CODE}, this option allows transactions despite the defect. */
    public static final String ACCEPT_OPTION = "accept.broker.defect";

    public static final String CODE = "KAFKA_20734";

    public static final String EFFECT =
            "up to 4.3.2 and 4.4.0, a partition without a leader misses its transaction marker,"
                    + " which blocks, loses or duplicates events";

    public static final String REMEDY =
            "Restart every worker with exactly.once.source.support=disabled and isolation.level=read_committed, and deploy"
                    + " the connector without exactly.once.support=required; see docs/concepts/how-it-works.md#switch-to-at-least-once."
                    + " If the brokers run a release that fixes KAFKA-20734, set the connector's " + OPTION
                    + " to that release instead. To accept the risk, set the connector's " + ACCEPT_OPTION + "=" + CODE
                    + ".";

    private static final int METADATA_4_3 = 30;
    private static final int METADATA_4_4 = 33;

    private static final Set<String> AFFECTED = Set.of("4.3.0", "4.3.1", "4.3.2", "4.4.0");

    /** A suffix marks a vendor's build, which can have the fix before Apache's releases do. */
    private static final Pattern RELEASE = Pattern.compile("\\d+\\.\\d+\\.\\d+([-.+_]\\S+)?");

    private MarkerDefect() {}

    /** Whether brokers with this highest {@code metadata.version} are of a minor version that has affected releases. */
    public static boolean isPossible(int metadataLevel) {
        return metadataLevel >= METADATA_4_3 && metadataLevel <= METADATA_4_4;
    }

    /** Whether the declared release, which may be empty, is fixed. It stops counting when the brokers change their minor version. */
    public static boolean isFixed(int metadataLevel, String declared) {
        return objection(declared).isEmpty() && declared.strip().startsWith(minorVersion(metadataLevel) + ".");
    }

    /** Whether a program must not write in transactions, given the values of both options, which may be empty. */
    public static boolean forbidsTransactions(int metadataLevel, String declared, String accepted) {
        return isPossible(metadataLevel)
                && !isFixed(metadataLevel, declared)
                && !accepted.strip().equals(CODE);
    }

    /** The minor version of brokers for which the defect {@linkplain #isPossible is possible}. */
    public static String minorVersion(int metadataLevel) {
        return metadataLevel == METADATA_4_3 ? "4.3" : "4.4";
    }

    /** Why a value cannot name a fixed release. */
    public static Optional<String> objection(String declared) {
        String release = declared.strip();
        if (AFFECTED.contains(release)) {
            return Optional.of("Kafka " + release + " has KAFKA-20734. Upgrade the brokers first.");
        }
        return RELEASE.matcher(release).matches()
                ? Optional.empty()
                : Optional.of("Give the brokers' release in the form major.minor.patch.");
    }
}
