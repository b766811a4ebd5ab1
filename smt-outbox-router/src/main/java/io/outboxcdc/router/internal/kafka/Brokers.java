package io.outboxcdc.router.internal.kafka;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.SupportedVersionRange;

import java.util.concurrent.ExecutionException;

/** What brokers reveal of their version. */
public final class Brokers {

    private Brokers() {}

    /** The highest {@code metadata.version} that one of the brokers supports, or 0 if it reports none. Needs no ACL. */
    public static int metadataLevel(Admin admin) throws ExecutionException, InterruptedException {
        SupportedVersionRange metadata = admin.describeFeatures()
                .featureMetadata()
                .get()
                .supportedFeatures()
                .get("metadata.version");
        return metadata == null ? 0 : metadata.maxVersion();
    }
}
