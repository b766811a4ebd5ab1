package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A database to read.
 *
 * @param walPath a local directory on the WAL volume
 * @param walVolumeBytes the size of a dedicated WAL volume
 * @param systemIdentifier the expected one; by default the first one seen
 * @param standbyUrls standbys that must synchronize the slots, read with the same login
 * @param discovers whether the server's other slots are watched too
 */
public record DatabaseTarget(
        String name,
        String jdbcUrl,
        String user,
        String password,
        List<ExpectedSlot> slots,
        Optional<Path> walPath,
        OptionalLong walVolumeBytes,
        Optional<String> systemIdentifier,
        List<String> standbyUrls,
        boolean discovers) {

    public DatabaseTarget(
            String name,
            String jdbcUrl,
            String user,
            String password,
            List<ExpectedSlot> slots,
            Optional<Path> walPath,
            OptionalLong walVolumeBytes,
            Optional<String> systemIdentifier,
            List<String> standbyUrls) {
        this(name, jdbcUrl, user, password, slots, walPath, walVolumeBytes, systemIdentifier, standbyUrls, false);
    }

    public DatabaseTarget watching(List<ExpectedSlot> others) {
        return new DatabaseTarget(
                name,
                jdbcUrl,
                user,
                password,
                others,
                walPath,
                walVolumeBytes,
                systemIdentifier,
                standbyUrls,
                discovers);
    }

    public DatabaseAddress address() {
        PostgresUrl url = PostgresUrl.parse(jdbcUrl, Map.of()).withDefault("user", user);
        return new DatabaseAddress(password.isEmpty() ? url : url.withDefault("password", password));
    }

    /** The hosts and ports of the URL. */
    public String server() {
        return String.join(",", address().url().servers());
    }

    @Override
    public String toString() {
        return "database " + name + " as " + user;
    }
}
