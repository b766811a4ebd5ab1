package io.outboxcdc.spring;

import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Lists the waiting and parked messages of each consumer group, without payloads. */
@Endpoint(id = "inbox")
final class InboxActuatorEndpoint {

    private final Supplier<List<InboxGroups.Group>> groups;

    InboxActuatorEndpoint(Supplier<List<InboxGroups.Group>> groups) {
        this.groups = groups;
    }

    @ReadOperation
    public Map<String, Object> consumers() {
        Map<String, Object> consumers = new TreeMap<>();
        for (InboxGroups.Group group : groups.get()) {
            StoredMessages stored = group.stored();
            stored.refresh();
            StoredMessages.Counts counts = stored.counts().orElseThrow();
            consumers.put(
                    group.name(),
                    Map.of("waiting", counts.waiting(), "parked", counts.parked(), "messages", stored.list()));
        }
        return Map.of("consumers", consumers);
    }
}
