package io.outboxcdc.pipeline.binding;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Candidate.OffsetLook;
import io.outboxcdc.pipeline.binding.ServerEvidence.Slot;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A server and its candidates, in words. The server is {@code here}, with the database {@code shop} and the identifier 1.
 * Its slots have confirmed 200 MB, and its WAL ends at 300 MB.
 */
final class Scene {
    private static final long MB = 1024 * 1024;

    private static final ServerIdentity HERE = new ServerIdentity(Instant.EPOCH, false, "shop");

    private final ServerEvidence server;
    private final List<Candidate> candidates = new ArrayList<>();
    private final Map<String, Set<String>> prior = new HashMap<>();

    /**
     * Words are separated by spaces, and items by semicolons.
     *
     * @param slots each a name, then any of {@code active missing registered receipt=NAME}
     * @param connectors each a name, then any of {@code slot= db= host= id= at=MB worker=here|there|standby failed stock plain named bound doubted}
     */
    Scene(String slots, String connectors) {
        Map<String, Slot> existing = new HashMap<>();
        Map<String, String> receipts = new HashMap<>();
        Set<String> publications = new HashSet<>();
        items(slots).forEach(slot -> {
            String name = slot.getOrDefault("name", "");
            publications.add(name);
            if (!slot.containsKey("missing")) {
                existing.put(name, new Slot(slot.containsKey("active"), Optional.of(new Lsn(200 * MB))));
            }
            if (slot.containsKey("registered") || slot.containsKey("receipt")) {
                receipts.put(name, slot.getOrDefault("receipt", ""));
            }
        });
        server = new ServerEvidence(HERE, Set.of("here:5432"), Optional.of("1"), existing, receipts, publications);
        items(connectors).forEach(this::add);
    }

    List<Claim> claims() {
        return new BindingRule(marked("named"), marked("bound"), marked("doubted")).apply(candidates);
    }

    /** Each connector's name and standing, by name. */
    String standings() {
        return claims().stream()
                .map(claim -> claim.name() + " " + claim.standing())
                .sorted()
                .collect(Collectors.joining("; "));
    }

    Optional<PipelineChoice> choice() {
        return choice(new PipelineFinder.History());
    }

    /** The choice of a service that has seen earlier scenes. */
    Optional<PipelineChoice> choice(PipelineFinder.History history) {
        BindingRule rule =
                history.rule(candidates.stream().collect(Collectors.toMap(Candidate::name, Candidate::connector)));
        return history.choose(
                rule.apply(candidates).stream()
                        .filter(claim -> PipelineChoice.looksLikeOutbox(claim.connector()))
                        .toList(),
                server);
    }

    private void add(Map<String, String> words) {
        String name = words.getOrDefault("name", "");
        String slot = words.getOrDefault("slot", "outbox");
        Map<String, String> config = new HashMap<>(Map.of(
                "slot.name",
                slot,
                "publication.name",
                slot,
                "plugin.name",
                "pgoutput",
                "database.dbname",
                words.getOrDefault("db", "shop"),
                "database.hostname",
                words.getOrDefault("host", "alias-of-" + name)));
        if (!words.containsKey("plain")) {
            config.putAll(Map.of(
                    "transforms",
                    "t",
                    "transforms.t.type",
                    words.containsKey("stock") ? "EventRouter" : "OutboxRouter"));
        }
        RunState state = words.containsKey("failed") ? RunState.FAILED : RunState.RUNNING;
        ReportedState.Task task = new ReportedState.Task(0, state, "", "", Optional.empty());
        Optional<Lsn> confirmed = Optional.ofNullable(server.slots().get(slot)).flatMap(Slot::confirmed);
        OffsetLook look = new OffsetLook(confirmed, offset(words), new Lsn(300 * MB));
        candidates.add(new Candidate(
                new ConnectorFacts(
                        name,
                        "",
                        new ReportedState(name, RunState.RUNNING, "", List.of(task)),
                        config,
                        Reading.unknown("")),
                server,
                Optional.ofNullable(words.get("worker"))
                        .map(read -> new ServerIdentity(
                                read.equals("here") ? HERE.started() : Instant.MAX, read.equals("standby"), "shop")),
                Optional.of(look)));
        words.keySet()
                .forEach(word ->
                        prior.computeIfAbsent(word, key -> new HashSet<>()).add(name));
    }

    private static Optional<ConnectorOffset> offset(Map<String, String> words) {
        return Optional.ofNullable(words.get("at")).map(megabytes -> {
            Map<String, Object> offset = new HashMap<>();
            OffsetKey.LSN.put(offset, (long) (Double.parseDouble(megabytes) * MB));
            if (words.containsKey("id")) {
                OffsetKey.SYSTEM_ID.put(offset, words.get("id"));
            }
            ObjectNode json = new ObjectMapper().valueToTree(offset);
            return ConnectReader.offset(json);
        });
    }

    private Set<String> marked(String word) {
        return prior.getOrDefault(word, Set.of());
    }

    private static Stream<Map<String, String>> items(String text) {
        return Stream.of(text.split(";", -1))
                .filter(item -> !item.isBlank())
                .map(item -> Stream.of(("name=" + item.strip()).split(" +"))
                        .map(word -> word.split("=", 2))
                        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[parts.length - 1])));
    }
}
