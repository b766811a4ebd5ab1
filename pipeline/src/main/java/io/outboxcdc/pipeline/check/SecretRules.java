package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.Pipeline;

import java.util.TreeMap;
import java.util.regex.Pattern;

/** Recognizes secret settings, and whether their values are in plain text. */
public final class SecretRules {

    /**
     * Matches the names of secret settings, except those that only name a secret's source, such as
     * {@code basic.auth.credentials.source}.
     */
    private static final Pattern NAME = Pattern.compile(
            "(?!.*\\.(source|url|uri|class)$).*(password|secret|jaas|user\\.info|token|credential|keystore\\.key|api\\.?key).*");

    /** A user and a password inside an address. */
    private static final Pattern IN_ADDRESS = Pattern.compile("(://[^/@\\s:]+:)([^/@\\s]+)(@)");

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^}]+}");
    private static final String MASK = "********";

    private SecretRules() {}

    /** The value as it may be shown: references as they are, everything else that is secret as asterisks. */
    public static String shown(String setting, String value) {
        if (isInClear(setting, value)) {
            return isNamed(setting) ? MASK : IN_ADDRESS.matcher(value).replaceAll("$1" + MASK + "$3");
        }
        return value;
    }

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        new TreeMap<>(pipeline.settings().raw()).forEach((key, value) -> {
            if (isInClear(key, value)) {
                String problem = "a secret in clear text in " + key + ": Connect's REST API exposes it";
                // Refusing the change would not protect a secret that is already deployed.
                out.errorIf(
                        !facts.isDeployedWith(deployed -> !deployed.differsFrom(pipeline, key)),
                        key,
                        problem,
                        "Use a config provider, such as ${file:/opt/kafka/secrets/database.password:password}."
                                + " If Connect has stored this secret, also change it, because its configuration topic keeps old values.");
            }
        });
    }

    private static boolean isInClear(String setting, String value) {
        String rest = REFERENCE.matcher(value).replaceAll("");
        if (isNamed(setting)) {
            // A JAAS configuration mixes text with config provider references. Only its password must be a reference.
            return setting.contains("jaas")
                    ? rest.matches("(?s).*(password|secret)\\w*\\s*=\\s*\"?[^\"\\s;].*")
                    : !rest.isBlank();
        }
        return IN_ADDRESS.matcher(rest).find();
    }

    /** Whether the name of a setting says that its value is a secret. */
    public static boolean isNamed(String setting) {
        return NAME.matcher(setting).matches();
    }
}
