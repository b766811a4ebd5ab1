package io.outboxcdc.stack;

import java.net.URI;

/**
 * One of the Connect workers of a stack.
 *
 * @param url where its REST interface is
 */
public record StackWorker(URI url, ConnectRest rest, StackProcess process) {

    /** Whether a task of the connector is this worker's, as Connect has it. */
    public boolean runsTaskOf(ConnectorStatus connector) {
        return connector.tasks().stream().anyMatch(task -> task.worker().equals(url.getAuthority()));
    }
}
