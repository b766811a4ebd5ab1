package io.outboxcdc.it;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** The commands of the Kubernetes guide. */
public final class KubernetesPage {

    static final String PATH = "docs/how-to/run-on-kubernetes.md";

    private KubernetesPage() {}

    public static List<String> blocks(String heading) {
        return DocumentedBlocks.in(PATH, heading, "sh");
    }

    /** Writes the files of init, and the password files. */
    public static void init(Path folder, String brokers, String database) throws Exception {
        String options = blocks("Prepare")
                .get(0)
                .replace("outboxctl init . ", "")
                .replace("my-cluster-kafka-bootstrap:9092", brokers)
                .replace("postgres:5432/shop", database);
        assertThat(InitCommandIT.init(folder, options.strip().split("[\\s\\\\]+")))
                .isZero();
        for (String login : List.of("cdc", "monitor", "maintenance", "recovery")) {
            Files.writeString(folder.resolve(login + "-password.txt"), password(login));
        }
    }

    static String password(String login) {
        return "secret-of-" + login;
    }
}
