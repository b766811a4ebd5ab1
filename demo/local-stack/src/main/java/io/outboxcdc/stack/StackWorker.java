package io.outboxcdc.stack;

import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;

import java.net.URI;

/**
 * One of the Connect workers of a stack.
 *
 * @param url the URL of its REST API
 */
public record StackWorker(URI url, ConnectClient rest, StackProcess process) {

    /** Whether the status assigns one of the connector's tasks to this worker. */
    public boolean runsTaskOf(ReportedState connector) {
        return connector.tasks().stream().anyMatch(task -> task.worker().equals(url.getAuthority()));
    }
}
