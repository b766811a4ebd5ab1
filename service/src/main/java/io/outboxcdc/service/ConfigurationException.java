package io.outboxcdc.service;

import java.util.List;

/** A configuration, or a resource that it names, cannot be used. */
public final class ConfigurationException extends Exception {

    private static final long serialVersionUID = 1;

    /**
     * Creates an exception whose message lists every problem.
     *
     * @param what the file or the database
     */
    public ConfigurationException(String what, List<String> problems) {
        super(what + " cannot be used:\n  " + String.join("\n  ", problems));
    }
}
