package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Limits the acceptance of a publication's row filter to the filter that it was given for. Not thread-safe. */
public final class AcceptedFilter {

    private static final String CODE = PublicationFacts.ROW_FILTER;

    /** What the catalog reader returns in place of a filter while its table is locked. */
    private static final String LOCKED = "(unreadable while";

    private Optional<String> accepted;
    private boolean matches = true;

    /** {@code accepted} is the result of {@link #save()}. */
    public AcceptedFilter(Optional<String> accepted) {
        this.accepted = accepted;
    }

    public Optional<String> save() {
        return accepted;
    }

    /** The facts, with the code among the accepted ones only if the filter is the first one seen, or is named by its checksum. */
    public PublicationFacts applyTo(PublicationFacts facts) {
        if (facts.accepted().stream().noneMatch(code -> code.startsWith(CODE))) {
            accepted = Optional.empty();
            return facts;
        }
        checksum(facts).ifPresent(found -> {
            if (facts.accepted().contains(CODE + ":" + found)
                    || (accepted.isEmpty() && facts.accepted().contains(CODE))) {
                accepted = Optional.of(found);
            }
            matches = accepted.equals(Optional.of(found));
        });
        Set<String> codes = new HashSet<>(facts.accepted());
        if (matches) {
            codes.add(CODE);
        } else {
            codes.remove(CODE);
        }
        return new PublicationFacts(
                facts.pipeline(),
                facts.catalog(),
                codes,
                facts.writes(),
                facts.marks(),
                facts.change(),
                facts.holdViews());
    }

    /** The filters that the audit must respect; empty while the slot accepts one that has not been read. */
    public static Optional<Set<String>> of(ExpectedSlot slot, Optional<PublicationFacts> sampled) {
        if (slot.accepted().stream().noneMatch(code -> code.startsWith(CODE))) {
            return Optional.of(Set.of());
        }
        return sampled.filter(facts -> facts.pipeline().configured())
                .map(facts -> facts.catalog().tables().stream()
                        .filter(any -> facts.accepted().contains(CODE))
                        .flatMap(table -> table.rowFilter().stream())
                        .collect(Collectors.toSet()))
                .filter(filters -> filters.stream().noneMatch(filter -> filter.contains(LOCKED)));
    }

    static String advice(PublicationFacts facts) {
        return "If this row filter is intended, accept it: add " + CODE
                + checksum(facts).map(":"::concat).orElse("")
                + " to the slot's accept option in the monitor, or to --accept of the status command. Otherwise: ";
    }

    private static Optional<String> checksum(PublicationFacts facts) {
        String filters = facts.catalog().tables().stream()
                .flatMap(table -> table.rowFilter().map(filter -> table.id().unquoted() + filter).stream())
                .sorted()
                .collect(Collectors.joining());
        return filters.isEmpty() || filters.contains(LOCKED)
                ? Optional.empty()
                : Optional.of(UUID.nameUUIDFromBytes(filters.getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .substring(0, 8));
    }
}
