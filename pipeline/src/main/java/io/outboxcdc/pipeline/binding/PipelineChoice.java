package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import static io.outboxcdc.pipeline.binding.ConnectorSearch.DEFAULT;

/**
 * The pipeline that a command means.
 *
 * @param name of its connector, without a shard's suffix
 * @param doubt why not everything is permitted, in sentences
 * @param demand what the worker must say just before the connector's offset is changed
 */
public record PipelineChoice(String name, Standing standing, String doubt, WorkerAnswer.Demand demand) {

    static final String ADVICE =
            " Check --jdbc-url and --connect-url, or name the connector with --connector or OUTBOX_CONNECTOR.";

    PipelineChoice(String name, Standing standing, String doubt) {
        this(name, standing, doubt, WorkerAnswer.Demand.A_LOGIN);
    }

    public static PipelineChoice named(String name) {
        return new PipelineChoice(name, Standing.OURS, "", WorkerAnswer.Demand.NO_OTHER_SERVER);
    }

    /** {@code reason} is a sentence that says why nothing decides between them, or empty text. */
    static PipelineChoice several(List<String> names, String reason) {
        String doubt = "There are several pipelines: " + String.join(", ", names)
                + ". Choose one with --connector or OUTBOX_CONNECTOR. " + reason;
        return new PipelineChoice(
                DEFAULT, names.contains(DEFAULT) ? Standing.DOUBTFUL : Standing.FOREIGN, doubt.strip());
    }

    /** Empty if the default pipeline is meant, and no claim is its. */
    static Optional<PipelineChoice> of(List<Claim> claims, ServerEvidence server) {
        List<Claim> meant = meant(claims, server);
        List<String> names = pipelines(meant.stream());
        return names.size() > 1 ? Optional.of(several(names, "")) : among(meant, claims);
    }

    /** The choice of a pipeline with these claims, one for each shard; empty if it has none. */
    static Optional<PipelineChoice> among(List<Claim> shards, List<Claim> claims) {
        return shards.stream().min(Comparator.comparing(Claim::standing)).map(best -> of(best, claims));
    }

    static boolean looksLikeOutbox(ConnectorFacts connector) {
        return ConnectorSearch.hasDefaultNameOrSlot(connector)
                || !connector.pipeline().routers().isEmpty();
    }

    private static PipelineChoice of(Claim best, List<Claim> claims) {
        if (best.standing() == Standing.UNCHECKED) {
            List<String> rivals = pipelines(claims.stream()
                    .filter(claim -> claim.isPossible() && claim.slot().equals(best.slot())));
            return rivals.size() > 1
                    ? several(rivals, best.doubt())
                    : new PipelineChoice(best.pipeline(), best.standing(), best.doubt());
        }
        if (best.standing() == Standing.OURS && best.candidate().hasThisAddress()) {
            return named(best.pipeline());
        }
        String afterMove = best.candidate().otherServer().isPresent() ? " " + WorkerAnswer.afterMove(best.name()) : "";
        return new PipelineChoice(best.pipeline(), best.standing(), best.doubt() + ADVICE + afterMove);
    }

    private static List<Claim> meant(List<Claim> claims, ServerEvidence server) {
        Predicate<Claim> ours = claim -> claim.standing().permits(Access.CHANGE);
        Predicate<Claim> defaultName = claim -> ConnectorSearch.isDefault(claim.name());
        Predicate<Claim> defaultSlot = claim -> ConnectorSearch.isDefault(claim.slot());
        // An installed default pipeline is meant even while its connector is missing.
        boolean installed = Stream.concat(server.slots().keySet().stream(), server.publications().stream())
                .anyMatch(ConnectorSearch::isDefault);
        Predicate<Claim> fitting = defaultSlot.or(_ -> !installed);
        for (Predicate<Claim> test :
                List.of(ours.and(defaultName), ours.and(defaultSlot), fitting.and(Claim::isPossible), defaultName)) {
            if (claims.stream().anyMatch(test)) {
                return claims.stream().filter(test).toList();
            }
        }
        // Say why the reader of an installed slot is not ours, instead of that the default connector is missing.
        return claims.stream()
                .filter(fitting)
                .filter(claim -> claim.candidate().otherServer().isPresent()
                        && claim.candidate().hasReceipt())
                .toList();
    }

    private static List<String> pipelines(Stream<Claim> claims) {
        return claims.map(Claim::pipeline).distinct().sorted().toList();
    }
}
