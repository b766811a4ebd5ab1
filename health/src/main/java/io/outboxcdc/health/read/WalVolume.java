package io.outboxcdc.health.read;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.OptionalLong;

/** The size of the WAL volume, from a local directory or the configuration. SQL does not report it. */
record WalVolume(OptionalLong free, OptionalLong total) {

    private static final WalVolume UNKNOWN = new WalVolume(OptionalLong.empty(), OptionalLong.empty());

    static WalVolume of(DatabaseTarget target, long walBytes) {
        if (target.walPath().isPresent()) {
            try {
                FileStore store = Files.getFileStore(target.walPath().get());
                return new WalVolume(OptionalLong.of(store.getUsableSpace()), OptionalLong.of(store.getTotalSpace()));
            } catch (IOException e) {
                return UNKNOWN;
            }
        }
        if (target.walVolumeBytes().isPresent()) {
            long total = target.walVolumeBytes().getAsLong();
            return new WalVolume(OptionalLong.of(Math.max(0, total - walBytes)), OptionalLong.of(total));
        }
        return UNKNOWN;
    }
}
