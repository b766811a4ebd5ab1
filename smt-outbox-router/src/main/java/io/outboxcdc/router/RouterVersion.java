package io.outboxcdc.router;

import java.util.Locale;
import java.util.ResourceBundle;

/** The version that Connect's plugin list shows. */
final class RouterVersion {

    /** The Maven version. It comes from a resource, because shading replaces the manifest. */
    static final String VALUE =
            ResourceBundle.getBundle("io.outboxcdc.router.version", Locale.ROOT).getString("version");

    private RouterVersion() {}
}
