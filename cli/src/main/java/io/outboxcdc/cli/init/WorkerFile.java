package io.outboxcdc.cli.init;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.service.TextFile;
import io.outboxcdc.service.Values;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * The settings to append to an existing Connect worker's. The last of two equal keys counts, and other connectors depend on the
 * worker's config providers, so these settings only add to what the worker allows.
 *
 * @param existing the worker's properties, if they are known
 * @param secrets the folder of the password files, if the pipeline has any
 */
record WorkerFile(Optional<Properties> existing, Optional<String> secrets, boolean atLeastOnce) {

    static final String NAME = "connect-worker.properties";

    private static final String PROVIDERS = "config.providers";
    private static final String EXACTLY_ONCE = """

            # Affects every source connector, and stops them all on unsuitable brokers. First follow steps 1 and 2
            # of docs/how-to/install.md#enable-exactly-once, which begin with: outboxctl doctor --exactly-once
            exactly.once.source.support=enabled
            """;

    /** A config provider, with the parameter that limits it to {@code needed}, and the separator of that parameter's entries. */
    private record Provider(String name, String type, String limit, String needed, String separator) {

        String limitKey() {
            return PROVIDERS + "." + name + ".param." + limit;
        }

        String definition() {
            return "%s.%s.class=org.apache.kafka.common.config.provider.%s\n%s=%s\n"
                    .formatted(PROVIDERS, name, type, limitKey(), needed);
        }

        /** Nothing if the worker's provider has no limit, or already has the entry. */
        String widening(Properties worker) {
            String present = worker.getProperty(limitKey(), "");
            return present.isEmpty() || (separator + present + separator).contains(separator + needed + separator)
                    ? ""
                    : limitKey() + "=" + present.replace("\\", "\\\\") + separator + needed + "\n";
        }
    }

    static Path shipped(Path home) {
        return home.resolve("connector-configs").resolve(NAME);
    }

    static Properties read(Path file) {
        Properties worker = new Properties();
        try {
            worker.load(new StringReader(TextFile.read(file)));
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageError("--worker-config: cannot read " + file + ": " + e.getMessage());
        }
        worker.replaceAll((key, value) -> value.toString().strip());
        return worker;
    }

    /** Takes the tuning from the shipped worker file, and omits what identifies a cluster. */
    String text(Path home) throws IOException {
        List<String> shipped = Files.readAllLines(shipped(home));
        return """

                # Add these settings to each Connect worker. They apply to all of its connectors.

                # Resolves the references in the connector's configuration.%s
                %s
                # The slot advances only when offsets are committed, which is once a minute by default.
                %s

                # Reassigns a failed worker's tasks within seconds instead of five minutes.
                %s
                %s""".formatted(
                        secrets.map(folder -> " " + folder + " must exist, or the worker does not start.")
                                .orElse(""),
                        existing.map(this::addedProviders).orElseGet(this::suggestedProviders),
                        tuning(shipped, "offset\\.flush\\."),
                        tuning(shipped, "scheduled\\.rebalance\\.|rebalance\\.|task\\.shutdown\\."),
                        atLeastOnce ? "" : EXACTLY_ONCE);
    }

    private List<Provider> providers() {
        List<Provider> providers = new ArrayList<>();
        providers.add(new Provider("env", "EnvVarConfigProvider", "allowlist.pattern", "OUTBOX_.*", "|"));
        secrets.ifPresent(
                folder -> providers.add(new Provider("file", "FileConfigProvider", "allowed.paths", folder, ",")));
        return providers;
    }

    private String addedProviders(Properties worker) {
        List<String> names = new ArrayList<>(Values.names(worker.getProperty(PROVIDERS, "")));
        StringBuilder settings = new StringBuilder();
        for (Provider provider : providers()) {
            if (names.contains(provider.name())) {
                settings.append(provider.widening(worker));
            } else {
                names.add(provider.name());
                settings.append(provider.definition());
            }
        }
        return PROVIDERS + "=" + String.join(",", names) + "\n" + settings;
    }

    private String suggestedProviders() {
        return """
                # Rerun outboxctl init with --worker-config to merge these with the worker's own providers. Uncomment them only
                # if the worker has no config.providers, because they would take its other connectors' secrets away.
                """ + addedProviders(new Properties()).replaceAll("(?m)^(?=.)", "#");
    }

    /** The shipped settings with these prefixes, unless the worker has its own value. */
    private String tuning(List<String> shipped, String prefixes) {
        Properties own = existing.orElseGet(Properties::new);
        return shipped.stream()
                .filter(line -> line.matches("(" + prefixes + ").*"))
                .map(line -> own.containsKey(line.split("=", 2)[0]) ? "#" + line : line)
                .collect(Collectors.joining("\n"));
    }
}
