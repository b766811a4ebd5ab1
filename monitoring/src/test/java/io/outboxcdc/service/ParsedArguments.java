package io.outboxcdc.service;

import io.outboxcdc.service.internal.Flag;
import io.outboxcdc.service.internal.FlagValues;

import java.util.List;
import java.util.Map;

/** What {@link Program} passes to the monitor. It is in this package because the parser is package-private. */
public record ParsedArguments(FlagValues flags, ConfigurationFile file) {

    public static ParsedArguments of(List<Flag> known, String... arguments) throws ConfigurationException {
        ProgramArguments parsed =
                ProgramArguments.parse(List.of(arguments), List.of(Endpoint.values()), known, Map.of());
        return new ParsedArguments(parsed.flags(), parsed.configuration());
    }
}
