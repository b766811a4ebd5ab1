package io.outboxcdc.stack;

import java.net.URI;

/**
 * One of the Connect workers of a stack.
 *
 * @param url the URL of its REST API
 */
public record StackWorker(URI url, ConnectRest rest, StackProcess process) {

    /** Whether the status assigns one of the connector's tasks to this worker. */
    public boolean runsTaskOf(ConnectorStatus connector) {
        return connector.tasks().stream().anyMatch(task -> task.worker().equals(url.getAuthority()));
    }
}
