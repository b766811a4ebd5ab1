package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.binding.Certainty.Permission;
import io.outboxcdc.pipeline.connect.WorkerAnswer.Demand;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import static io.outboxcdc.pipeline.binding.Certainty.EVIDENCE_UNREAD;
import static io.outboxcdc.pipeline.binding.ConnectorSearch.DEFAULT;

/**
 * The pipeline that a command means.
 *
 * @param name of its connector, without a shard's suffix
 * @param doubt why not everything is permitted, in sentences
 * @param byHistory whether the choice may rest on what a copy shares with its original
 */
public record PipelineChoice(String name, Certainty certainty, String doubt, boolean byHistory) {

    static final String ADVICE =
            " Check --jdbc-url and --connect-url, or name the connector with --connector or OUTBOX_CONNECTOR.";

    private static final Set<Standing> LIKELY =
            EnumSet.of(Standing.CONFIRMED, Standing.PROVISIONAL, Standing.OFFSET_MISMATCH);

    /** A choice that neither the user nor the connector's address supports. */
    static PipelineChoice inferred(String name, Certainty certainty, String doubt) {
        return new PipelineChoice(name, certainty, doubt, true);
    }

    public static PipelineChoice named(String name) {
        return new PipelineChoice(name, Certainty.NAMED, "", false);
    }

    /** What the worker must say before the connector's offset is changed. */
    public Demand demand(Access access) {
        if (certainty.permits(access) == Permission.IF_WORKER_CONFIRMS) {
            return Demand.THIS_SERVER;
        }
        return byHistory ? Demand.A_LOGIN : Demand.NO_OTHER_SERVER;
    }

    /** {@code reason} is a sentence that says why nothing decides between them, or empty text. */
    static PipelineChoice several(List<String> names, String reason) {
        String doubt = "There are several pipelines: " + String.join(", ", names)
                + ". Choose one with --connector or OUTBOX_CONNECTOR. " + reason;
        Certainty certainty = names.contains(DEFAULT) ? Certainty.POSSIBLY_FOREIGN : Certainty.ONE_OF_SEVERAL;
        return inferred(DEFAULT, certainty, doubt.strip());
    }

    /** Empty if the default pipeline is meant, and no claim is its. */
    static Optional<PipelineChoice> of(List<Claim> claims, ServerEvidence server) {
        List<Claim> meant = meant(claims, server);
        List<String> names = pipelines(meant.stream());
        return names.size() > 1 ? Optional.of(several(names, "")) : among(meant, claims, server);
    }

    /** The choice of a pipeline with these claims, one for each shard; empty if it has none. */
    static Optional<PipelineChoice> among(List<Claim> shards, List<Claim> claims, ServerEvidence server) {
        // Of equal shards, a running one has the most to lose.
        return shards.stream()
                .min(Comparator.comparing(Claim::standing).thenComparing(claim -> !claim.taskRuns()))
                .map(best -> of(best, claims, server));
    }

    static boolean looksLikeOutbox(ConnectorFacts connector) {
        return ConnectorSearch.hasDefaultNameOrSlot(connector)
                || !connector.pipeline().routers().isEmpty();
    }

    private static PipelineChoice of(Claim best, List<Claim> claims, ServerEvidence server) {
        if (best.standing() == Standing.PROVISIONAL && !best.offsetRead()) {
            List<String> rivals = pipelines(claims.stream()
                    .filter(claim -> isPossible(claim) && claim.slot().equals(best.slot())));
            String reason = "Kafka Connect does not return the offset of connector " + best.name() + ".";
            return rivals.size() > 1 ? several(rivals, reason) : inferred(best.pipeline(), EVIDENCE_UNREAD, reason);
        }
        String address = best.connector().pipeline().server().toLowerCase(Locale.ROOT);
        return new PipelineChoice(
                best.pipeline(),
                Certainty.of(best),
                best.describe() + ADVICE,
                !server.addresses().contains(address));
    }

    private static List<Claim> meant(List<Claim> claims, ServerEvidence server) {
        Predicate<Claim> ours = claim -> LIKELY.contains(claim.standing());
        Predicate<Claim> defaultName = claim -> ConnectorSearch.isDefault(claim.name());
        Predicate<Claim> defaultSlot = claim -> ConnectorSearch.isDefault(claim.slot());
        // An installed default pipeline is meant even while its connector is missing.
        boolean installed = Stream.concat(server.slots().keySet().stream(), server.publications().stream())
                .anyMatch(ConnectorSearch::isDefault);
        return Stream.of(ours.and(defaultName), ours.and(defaultSlot), defaultSlot.or(any -> !installed))
                .map(test -> claims.stream()
                        .filter(test.and(PipelineChoice::isPossible))
                        .toList())
                .filter(matches -> !matches.isEmpty())
                .findFirst()
                .orElseGet(() -> claims.stream().filter(defaultName).toList());
    }

    private static boolean isPossible(Claim claim) {
        return LIKELY.contains(claim.standing()) || claim.standing() == Standing.AMBIGUOUS;
    }

    private static List<String> pipelines(Stream<Claim> claims) {
        return claims.map(Claim::pipeline).distinct().sorted().toList();
    }
}
