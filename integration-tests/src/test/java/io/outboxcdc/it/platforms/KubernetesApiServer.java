package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.ReservedPorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.UUID;

/** An API server and its etcd on the loopback address, without nodes or controllers. Its kubeconfig names no other cluster. */
final class KubernetesApiServer implements AutoCloseable {

    private final Path folder;
    private final Deque<LoggedProcess> servers = new ArrayDeque<>();

    KubernetesApiServer(Path folder) {
        this.folder = folder;
    }

    void start() throws IOException, InterruptedException {
        int etcd = ReservedPorts.next();
        int peer = ReservedPorts.next();
        int api = ReservedPorts.next();
        UUID token = UUID.randomUUID();
        Files.writeString(folder.resolve("tokens.csv"), token + ",test,1,system:masters\n");
        Files.writeString(folder.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: certs/apiserver.crt}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: shop}}]
                current-context: test
                """.formatted(api, token));
        run(0, "openssl genrsa -out sa.key 2048");
        servers.push(shell("""
                exec etcd --data-dir etcd --unsafe-no-fsync --listen-client-urls %1$s --advertise-client-urls %1$s \
                --listen-peer-urls %2$s --initial-advertise-peer-urls %2$s --initial-cluster default=%2$s
                """.formatted("http://127.0.0.1:" + etcd, "http://127.0.0.1:" + peer)));
        servers.push(shell("""
                exec kube-apiserver --etcd-servers=http://127.0.0.1:%1$d --bind-address=127.0.0.1 --advertise-address=127.0.0.1 \
                --endpoint-reconciler-type=none --secure-port=%2$d --cert-dir=certs --token-auth-file=tokens.csv \
                --authorization-mode=RBAC --service-account-key-file=sa.key --service-account-signing-key-file=sa.key \
                --service-account-issuer=https://127.0.0.1:%2$d --service-cluster-ip-range=10.96.0.0/24
                """.formatted(etcd, api)));
        servers.getFirst().awaitOutput("Serving securely");
        servers.getFirst()
                .awaitUntil(() -> run(0, "kubectl get --raw /readyz || true").equals("ok"));
    }

    /** Runs a shell script in the server's folder, and returns its output. */
    String run(int exitCode, String script) throws IOException, InterruptedException {
        return shell(script).awaitExit(exitCode);
    }

    @Override
    public void close() {
        servers.forEach(LoggedProcess::close);
    }

    private LoggedProcess shell(String script) throws IOException {
        Map<String, String> environment = Map.of(
                "KUBECONFIG",
                folder.resolve("kubeconfig").toString(),
                "HOME",
                folder.toString(),
                // In a pod, this variable would offer kubectl the surrounding cluster.
                "KUBERNETES_SERVICE_HOST",
                "");
        return LoggedProcess.start(folder, environment, "bash", "-euo", "pipefail", "-c", script);
    }
}
