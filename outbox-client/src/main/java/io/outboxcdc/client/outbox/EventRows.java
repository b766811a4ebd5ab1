package io.outboxcdc.client.outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Converts events to validated rows: generates ids, adds trace headers and serializes payloads. */
record EventRows(Supplier<UUID> ids, PropagatedHeaders trace, JsonWriter json, EventChecks checks) {

    /** @param encodable whether the database's encoding has all characters of a text */
    List<OutboxRow> of(List<OutboxEvent> events, Predicate<String> encodable) {
        List<OutboxRow> rows = new ArrayList<>(events.size());
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            OutboxEvent event = events.get(i);
            String name = name(i, events.size(), event.aggregateType(), event.aggregateId());
            OutboxRow row = row(event, name);
            Stream.concat(EventChecks.payload(event.payload()).stream(), checks.problems(row).stream())
                    .forEach(problem -> problems.add(name + ": " + problem + "."));
            rows.add(row);
        }
        if (!problems.isEmpty()) {
            throw new InvalidEventException(problems);
        }
        return rows.stream().map(row -> trace.addTo(row, encodable)).toList();
    }

    /** Why a {@code jsonb} column would reject these rows. Columns of the other types store them. */
    static List<String> jsonbProblems(List<OutboxRow> rows) {
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            OutboxRow row = rows.get(i);
            Optional<String> problem = row.payloadText().flatMap(JsonbEscapes::problem);
            if (problem.isPresent()) {
                problems.add(name(i, rows.size(), row.aggregateType(), row.aggregateId()) + ": the payload "
                        + problem.get() + ". Remove the character, or store payloads as json instead of jsonb.");
            }
        }
        return problems;
    }

    private static String name(int index, int events, String aggregateType, String aggregateId) {
        return (events == 1 ? "Event" : "Event " + (index + 1)) + " of aggregate " + aggregateType + " '" + aggregateId
                + "'";
    }

    private OutboxRow row(OutboxEvent event, String name) {
        Payload payload = event.payload();
        Optional<String> text = Optional.empty();
        Optional<byte[]> bytes = Optional.empty();
        if (payload instanceof Payload.Value value && value.object() != null) {
            text = Optional.of(toJson(value.object(), name));
        } else if (payload instanceof Payload.Text ready) {
            text = Optional.ofNullable(ready.text());
        } else if (payload instanceof Payload.Bytes ready) {
            bytes = Optional.ofNullable(ready.bytes());
        }
        return new OutboxRow(
                event.id().orElseGet(ids),
                event.aggregateType(),
                event.aggregateId(),
                event.eventType(),
                text,
                bytes,
                event.headers());
    }

    private String toJson(Object object, String name) {
        try {
            return json.write(object);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    name + ": its payload, a " + object.getClass().getName() + ", could not be written as JSON.", e);
        }
    }
}
