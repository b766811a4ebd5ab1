package io.outboxcdc.cli;

import io.outboxcdc.router.OutboxConverter;
import picocli.CommandLine.IVersionProvider;

/** The product's version, which is that of the bundled plugin. */
final class BuildVersion implements IVersionProvider {

    @Override
    public String[] getVersion() {
        return new String[] {"outboxctl " + new OutboxConverter().version()};
    }
}
