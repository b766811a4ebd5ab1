package io.outboxcdc.router.internal.smt.validate;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests a correction for a misspelled name. */
final class NearestName {

    private NearestName() {}

    /** The known name with the smallest edit distance, unless more than a third of it differs. */
    static Optional<String> of(String name, Collection<String> known) {
        return known.stream()
                // The distance is at least the difference in length, and takes long to compute for a huge name.
                .filter(candidate -> name.length() <= 2 * candidate.length())
                .min(Comparator.comparingInt((String candidate) -> distance(name, candidate))
                        .thenComparing(Comparator.naturalOrder()))
                .filter(candidate -> distance(name, candidate) <= Math.max(name.length(), candidate.length()) / 3);
    }

    /** Levenshtein distance, row by row. */
    private static int distance(String from, String to) {
        int[] above = new int[to.length() + 1];
        Arrays.setAll(above, i -> i);
        for (int i = 1; i <= from.length(); i++) {
            int[] row = new int[to.length() + 1];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = above[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, Math.min(above[j], row[j - 1]) + 1);
            }
            above = row;
        }
        return above[to.length()];
    }
}
