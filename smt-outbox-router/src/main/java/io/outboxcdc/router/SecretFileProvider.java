package io.outboxcdc.router;

import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Kafka's {@link FileConfigProvider}, limited to {@code allowed.paths} on every version of Connect. Before Kafka 3.8, that class ignores
 * the parameter, so anyone who can create a connector could read any file of the worker.
 */
public final class SecretFileProvider implements ConfigProvider {

    private static final Logger LOG = LoggerFactory.getLogger(SecretFileProvider.class);
    private static final String ALLOWED = "allowed.paths";

    private final FileConfigProvider files = new FileConfigProvider();
    private volatile List<Path> allowed = List.of();

    @Override
    public void configure(Map<String, ?> parameters) {
        List<Path> paths = Stream.of(
                        Objects.toString(parameters.get(ALLOWED), "").split(",", -1))
                .map(path -> Path.of(path.strip()).normalize())
                .toList();
        if (!paths.stream().allMatch(Path::isAbsolute)) {
            throw new ConfigException("SecretFileProvider needs absolute paths, separated by commas, in the worker's"
                    + " config.providers.NAME.param." + ALLOWED + ".");
        }
        allowed = paths;
        files.configure(Map.of());
    }

    @Override
    public ConfigData get(String path) {
        return read(path, files::get);
    }

    @Override
    public ConfigData get(String path, Set<String> keys) {
        return read(path, file -> files.get(file, keys));
    }

    /** Like Kafka's provider, leaves a reference to any other file unresolved, without revealing whether that exists. */
    private ConfigData read(String path, Function<String, ConfigData> reader) {
        Path file = Path.of(path).normalize();
        Path target = withoutLinks(file);
        boolean staysInside = !Files.exists(file)
                || allowed.stream().map(SecretFileProvider::withoutLinks).anyMatch(target::startsWith);
        if (allowed.stream().anyMatch(file::startsWith) && staysInside) {
            return reader.apply(target.toString());
        }
        LOG.warn(
                "A configuration refers to {}, which is not read, because it leads outside {}={}",
                file,
                ALLOWED,
                allowed);
        return new ConfigData(Map.of());
    }

    /** Resolved at each read, because Kubernetes updates a Secret by changing a link. */
    private static Path withoutLinks(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path;
        }
    }

    @Override
    public void close() {
        files.close();
    }
}
