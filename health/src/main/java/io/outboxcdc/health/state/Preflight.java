package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/** Collects the findings that raise the alert {@code OutboxPreflight}. */
public final class Preflight {

    /** The finding codes that the slot's state and its alerts already cover. */
    private static final Set<String> STATES = Set.of("SLOT_MISSING", "SLOT_LOST", "SLOT_ACTIVE", "TABLE_OF_RELAY");

    private static final String WAL_LIMIT = "max_slot_wal_keep_size";

    private Preflight() {}

    public static List<String> of(ServerFacts server, Map<String, Facts> clusterFacts) {
        return of(server, clusterFacts, /* dropsSlots= */ false);
    }

    /**
     * One line for each error and warning. Critical findings are the state PUBLICATION_BROKEN instead.
     *
     * @param clusterFacts what Connect and Kafka report, by slot name
     * @param dropsSlots whether the monitor would drop the outboxes' slots before they fill the disk
     */
    public static List<String> of(ServerFacts server, Map<String, Facts> clusterFacts, boolean dropsSlots) {
        List<Problem> general = Checks.run(server.settings());
        List<Problem> findings = new ArrayList<>(general);
        findings.removeIf(
                finding -> server.publications().isEmpty() && finding.code().equals("WAL_LEVEL_NOT_LOGICAL"));
        if (!server.publications().isEmpty()) {
            server.harms().commits().finding().ifPresent(findings::add);
        }
        WalAllowance.room(server).ifPresent(room -> adviseForDisk(server, room, findings));
        server.publications().forEach((slot, found) -> {
            Facts facts = clusterFacts.getOrDefault(slot, Facts.none(slot));
            Predicate<Problem> accepted = finding -> found.accepted().contains(finding.code());
            findings.removeIf(accepted.and(finding -> finding.subject().equals("server")));
            Checks.run(found.pipeline(), facts.with(found.catalog())).stream()
                    .filter(accepted.or(general::contains).negate())
                    .forEach(findings::add);
            server.tableFindings(slot).stream().filter(accepted.negate()).forEach(findings::add);
        });
        if (dropsSlots
                && !server.publications().isEmpty()
                && server.settings().maxSlotWalKeepBytes().isEmpty()) {
            findings.removeIf(finding -> finding.code().equals(WAL_LIMIT));
        }

        return findings.stream()
                .filter(finding -> finding.level() == Problem.Level.ERROR || finding.level() == Problem.Level.WARNING)
                .filter(finding -> !STATES.contains(finding.code()))
                .map(finding -> finding.subject() + ": " + finding)
                .distinct()
                .toList();
    }

    /** Warns of an active slot whose configured connector does not exist. */
    public static Optional<String> ofWatch(Observation sample) {
        boolean unknown = sample.connector() instanceof ConnectorView.Absent;
        boolean read = sample.isSlotActive();
        ExpectedSlot slot = sample.expected();
        return unknown && read
                ? Optional.of(
                        "Kafka Connect has no connector " + ConnectorCauses.name(sample) + ", but a client reads slot "
                                + slot.slot() + ": name that connector in database." + slot.database() + ".slot."
                                + slot.slot()
                                + ".connector, so that its offset can be checked")
                : Optional.empty();
    }

    private static String costOfLimit(ServerFacts server, long limit) {
        List<String> lost = server.holders().stream()
                .filter(holder -> holder.isSlot() && holder.retainedBytes() > limit)
                .map(ServerFacts.Holder::name)
                .toList();
        return lost.isEmpty()
                ? ""
                : "This limit would invalidate slot " + String.join(" and ", lost)
                        + ", so let its client catch up first. Then: ";
    }

    /** Only the monitor knows the WAL volume's size, so it can replace the general advice with a number. */
    private static void adviseForDisk(ServerFacts server, long room, List<Problem> findings) {
        long maxWalBytes = server.settings().maxWalBytes();
        if (maxWalBytes > WalAllowance.largest(room)) {
            String problem =
                    "max_wal_size is " + Words.bytes(maxWalBytes) + ", and the disk has room for " + Words.bytes(room);
            findings.add(Problem.warning("max_wal_size", "server", problem, "Lower it, or enlarge the disk."));
        }
        String key = WAL_LIMIT;
        OptionalLong limit = server.settings().maxSlotWalKeepBytes();
        if (limit.orElse(Long.MAX_VALUE) > WalAllowance.largest(room)) {
            OptionalLong advised = WalAllowance.advised(server);
            String value = limit.isPresent() ? Words.bytes(limit.getAsLong()) : "-1 (unlimited)";
            String fix = advised.isPresent()
                    ? costOfLimit(server, advised.getAsLong())
                            + WalAllowance.statements(advised.getAsLong()).replace('\n', ' ')
                    : "Enlarge the disk or lower max_wal_size, then set a limit.";
            findings.removeIf(finding -> finding.code().equals(key));
            findings.add(
                    Problem.warning(key, "server", key + " is " + value + ", more than is safe on this disk", fix));
        }
    }
}
