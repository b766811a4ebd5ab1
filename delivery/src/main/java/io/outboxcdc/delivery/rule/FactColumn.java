package io.outboxcdc.delivery.rule;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes a row's facts as one SQL integer, with a bit for each. A million rows have only a few distinct values, so Java decides
 * once for each value, and the rows stay in PostgreSQL.
 *
 * @param conditions the SQL condition for each fact that can hold. NULL counts as false
 */
public record FactColumn(Map<Fact, String> conditions) {

    /** The SQL expression, which is 0 for a row without facts. */
    public String sql() {
        return conditions.keySet().stream()
                .sorted()
                .map(fact -> " + CASE WHEN (" + conditions.get(fact) + ") THEN " + bit(fact) + " ELSE 0 END")
                .collect(Collectors.joining("", "(0", ")"));
    }

    /** The facts that a value of {@link #sql} stands for. */
    public static Set<Fact> decode(int value) {
        return Stream.of(Fact.values()).filter(fact -> (value & bit(fact)) != 0).collect(Collectors.toSet());
    }

    /**
     * The SQL condition that a row has this outcome, for a statement that must take only one pass. It lets {@link DeliveryRule}
     * decide every combination of the facts in advance, so use it with few facts.
     */
    public String hasOutcome(Outcome outcome) {
        Set<Integer> matching = new TreeSet<>(Set.of(0));
        for (Fact fact : conditions.keySet()) {
            matching.addAll(matching.stream().map(value -> value | bit(fact)).toList());
        }
        matching.removeIf(value -> DeliveryRule.outcome(decode(value)) != outcome);
        // PostgreSQL need not evaluate a fact that never changes the answer.
        Map<Fact, String> relevant = new HashMap<>(conditions);
        for (Fact fact : conditions.keySet()) {
            if (matching.stream().allMatch(value -> matching.contains(value ^ bit(fact)))) {
                relevant.remove(fact);
                matching.removeIf(value -> (value & bit(fact)) != 0);
            }
        }
        String values = matching.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return matching.isEmpty() ? "false" : new FactColumn(relevant).sql() + " IN (" + values + ")";
    }

    @SuppressWarnings("EnumOrdinal") // No value outlives its session.
    private static int bit(Fact fact) {
        return Math.toIntExact(1L << fact.ordinal());
    }
}
