package io.outboxcdc.pipeline.connect;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Which server a connector reads, according to a worker that validates its configuration.
 *
 * @param server empty if the worker could not log in, or its plugin does not tell
 * @param loginError why the worker could not log in
 * @param silence why Connect did not respond, or failed to validate
 */
public record WorkerAnswer(
        String connector, Optional<ServerIdentity> server, Optional<String> loginError, Optional<String> silence) {

    private static final String OUR_CLASS = "io.outboxcdc.router.OutboxConnector";

    /** What the answer must show. The weaker the other evidence, the more that is. */
    public enum Demand {
        NO_OTHER_SERVER,
        /** A connector that cannot reach its server, while the command reaches its own, may read a copy's original. */
        A_LOGIN
    }

    public static WorkerAnswer ask(ConnectClient connect, String connector, Map<String, String> settings) {
        Map<String, String> request = new HashMap<>(settings);
        request.put(ServerIdentity.REQUEST, "true");
        Pipeline pipeline = Pipeline.of(settings);
        boolean hasOurJar = pipeline.routers().stream().anyMatch(router -> !router.stock());
        // Our class takes the same settings, so it can answer for Debezium's.
        if (hasOurJar && !pipeline.usesOutboxConnector() && !pipeline.readsBinlog()) {
            Map<String, String> substitute = new HashMap<>(request);
            substitute.put("connector.class", OUR_CLASS);
            Optional<WorkerAnswer> answer = validate(connect, connector, substitute, true);
            if (answer.isPresent()) {
                return answer.get();
            }
        }
        return validate(connect, connector, request, false)
                .orElse(new WorkerAnswer(connector, Optional.empty(), Optional.empty(), Optional.empty()));
    }

    /** For a caller whose server need not be the slot's: a connector may read a standby, and so may the caller. */
    public WorkerAnswer ignoringReplicasOf(ServerIdentity own) {
        return new WorkerAnswer(
                connector, server.filter(read -> read.isSameAs(own) || !read.mayReplicate(own)), loginError, silence);
    }

    /** The database that the connector reads in place of this one. */
    public Optional<ServerIdentity> otherServer(ServerIdentity own) {
        return server.filter(read -> !read.isSameAs(own));
    }

    /** The step after a deliberate move. It uses the REST API, because the commands refuse until it is done. */
    public static String afterMove(String connector) {
        String path = ConnectClient.path(connector);
        return "Only if you have moved the database, send PUT " + path + "/stop, and then PUT " + path
                + "/config with its new address.";
    }

    /** Why the connector must not be changed from this server, as a clause and the advice. */
    public Optional<String> objection(ServerIdentity own, Demand demand) {
        if (otherServer(own).isPresent()) {
            return Optional.of("the worker reports that connector " + connector + " reads "
                    + server.orElseThrow().describe() + ", but this is " + own.describe()
                    + ". Check --jdbc-url and --connector. " + afterMove(connector));
        }
        Optional<String> failure = loginError.or(() -> silence);
        return demand == Demand.NO_OTHER_SERVER || failure.isEmpty()
                ? Optional.empty()
                : Optional.of("the worker cannot confirm that connector " + connector + " reads this server"
                        + " (" + failure.get() + ")"
                        + ". If it does, name it with --connector or OUTBOX_CONNECTOR.");
    }

    /** Empty if Connect refuses the request, as a proxy may, or a worker that lacks the substitute class. */
    private static Optional<WorkerAnswer> validate(
            ConnectClient connect, String connector, Map<String, String> settings, boolean isSubstitute) {
        try {
            JsonNode validation = connect.validate(connector, settings);
            Optional<ServerIdentity> server = setting(validation, ServerIdentity.REQUEST)
                    .flatMap(answer -> first(answer.path("recommended_values")))
                    .flatMap(ServerIdentity::parse);
            return setting(validation, ServerIdentity.HOST)
                    .map(host -> new WorkerAnswer(connector, server, first(host.path("errors")), Optional.empty()));
        } catch (ConnectRestException e) {
            // A login that hangs can end in a server error. So can a class that the worker lacks.
            return e.status() == 0 || (e.status() >= 500 && !isSubstitute)
                    ? Optional.of(new WorkerAnswer(
                            connector, Optional.empty(), Optional.empty(), Optional.ofNullable(e.getMessage())))
                    : Optional.empty();
        }
    }

    private static Optional<JsonNode> setting(JsonNode validation, String name) {
        return validation
                .valueStream()
                .map(setting -> setting.path("value"))
                .filter(value -> value.path("name").asText().equals(name))
                .findFirst();
    }

    private static Optional<String> first(JsonNode texts) {
        return texts.valueStream().map(JsonNode::asText).findFirst();
    }
}
