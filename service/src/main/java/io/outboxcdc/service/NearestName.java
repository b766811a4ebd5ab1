package io.outboxcdc.service;

import org.apache.commons.text.similarity.LevenshteinDistance;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests a correction for a misspelled name. */
public final class NearestName {

    private NearestName() {}

    /** The known name with the smallest edit distance, unless more than a third of it differs. */
    public static Optional<String> of(String name, Collection<String> known) {
        LevenshteinDistance distance = LevenshteinDistance.getDefaultInstance();
        return known.stream()
                // The distance is at least the difference in length, and takes long to compute for a huge name.
                .filter(candidate -> name.length() <= 2 * candidate.length())
                .min(Comparator.comparing((String candidate) -> distance.apply(name, candidate))
                        .thenComparing(Comparator.naturalOrder()))
                .filter(candidate ->
                        distance.apply(name, candidate) <= Math.max(name.length(), candidate.length()) / 3);
    }
}
