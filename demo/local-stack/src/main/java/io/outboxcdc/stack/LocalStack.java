package io.outboxcdc.stack;

import io.outboxcdc.pipeline.connect.ConnectClient;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs PostgreSQL, unless an existing server is given, and one or more Kafka brokers and Connect workers. Each is a
 * child process that listens only on the loopback address. They stop on {@link #close()}, or when this JVM exits for
 * any reason.
 *
 * <p>Workers get the variables that the shipped connector configurations refer to: {@code OUTBOX_DB_HOST},
 * {@code OUTBOX_DB_PORT}, {@code OUTBOX_DB_NAME}, {@code OUTBOX_DB_USER} ({@value #CDC_USER}) and
 * {@code OUTBOX_DB_PASSWORD}. This class does not create the role. Thread-safe.
 */
public final class LocalStack implements AutoCloseable {

    /** The connector's role in the embedded database. */
    public static final String CDC_USER = "outbox_cdc";

    private static final int ATTEMPTS = 3;

    private final StackContext context;
    private final PostgresAddress postgres;
    private final PostgresAddress connectorLogin;
    private final Optional<PostgresServer> server;
    private final Optional<ChildProcess> postgresProcess;

    private final DelayingProxy proxy = new DelayingProxy();
    private final String workersBootstrapServers;
    private final List<ChildProcess> brokers;
    private final List<StackWorker> workers;
    private final Thread shutdownHook = new Thread(this::shutDown, "outbox-stack-shutdown");
    private final Startup startup;
    private boolean down;

    private LocalStack(StackContext context, StartupProgress progress) {
        this.context = context;
        this.startup = new Startup(progress);
        StackOptions options = context.options();
        server = options.givenPostgres().isPresent()
                ? Optional.empty()
                : Optional.of(new PostgresServer(
                        context.runtime(), workFolder(), context.ports().postgres(), context.guardian()));
        postgresProcess = server.map(own -> own.process(context.workFolder().log("postgres")));
        postgres = server.map(PostgresServer::address)
                .orElseGet(() -> options.givenPostgres().orElseThrow());
        connectorLogin = server.isEmpty()
                ? postgres
                : new PostgresAddress(
                        postgres.host(),
                        postgres.port(),
                        postgres.database(),
                        CDC_USER,
                        UUID.randomUUID().toString());

        List<KafkaBroker> nodes = KafkaBroker.all(context);
        workersBootstrapServers =
                nodes.stream().map(KafkaBroker::workersAddress).collect(Collectors.joining(","));
        brokers = nodes.stream().map(KafkaBroker::process).toList();
        workers = IntStream.rangeClosed(1, options.size().workers())
                .mapToObj(number -> new ConnectWorker(number, context))
                .map(worker -> worker.prepare(connectorLogin, workersBootstrapServers))
                .toList();
    }

    /**
     * Starts all components in parallel, and waits until they are ready.
     *
     * @throws StackException if a component fails to start; nothing is then left running
     */
    public static LocalStack start(StackOptions options, StartupProgress progress) {
        return start(options, false, progress);
    }

    /** If {@code recording}, the JVMs write their class archives instead of loading them. */
    static LocalStack start(StackOptions options, boolean recording, StartupProgress progress) {
        RuntimeFolder runtime = RuntimeFolder.in(options.home());
        JavaCommand java = JavaCommand.of(runtime, recording);
        options.givenPostgres().ifPresent(GivenPostgres::check);
        for (int attempt = 1; ; attempt++) {
            try {
                return startOnce(options, runtime, java, progress);
            } catch (StackException e) {
                if (!e.portTaken()
                        || attempt == ATTEMPTS
                        || options.workFolder().isPresent()) {
                    throw e;
                }
            }
        }
    }

    private static LocalStack startOnce(
            StackOptions options, RuntimeFolder runtime, JavaCommand java, StartupProgress progress) {
        Ports ports = Ports.choose(options);
        WorkFolder folder = WorkFolder.open(options.workFolder());
        Guardian guardian = new Guardian(folder, PostgresServer.dataFolder(folder.path()));
        LocalStack stack;
        try {
            stack = new LocalStack(new StackContext(options, runtime, java, ports, folder, guardian), progress);
        } catch (RuntimeException e) {
            folder.discard();
            guardian.close();
            throw e;
        }
        try {
            stack.startParts();
            return stack;
        } catch (RuntimeException e) {
            boolean stoppedMeanwhile = stack.isDown();
            stack.close();
            throw stoppedMeanwhile ? new StackException("The stack was stopped during startup.", e) : e;
        }
    }

    private void startParts() {
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        brokers.forEach(broker -> startup.add(broker.name(), broker::start));
        workers.forEach(worker -> startup.add(worker.process().name(), worker.process()::start));
        postgresProcess.ifPresent(process -> startup.add(process.name(), () -> {
            server.orElseThrow().initialise();
            process.start();
        }));
        startup.run();
        startup.cancel();
    }

    /** The embedded database with its superuser's login, or the address of the existing database that was given. */
    public PostgresAddress postgres() {
        return postgres;
    }

    /** The password that workers use: set it on {@value #CDC_USER}. For an existing database, it is the given login's. */
    public String cdcPassword() {
        return connectorLogin.password();
    }

    /** The {@code bootstrap.servers} for Kafka clients. */
    public String bootstrapServers() {
        return context.ports().bootstrapServers();
    }

    /** A proxy that closes with the stack. */
    public DelayingProxy proxy() {
        return proxy;
    }

    /** The URL of the first worker's REST API. */
    public URI connectUrl() {
        return firstWorker().url();
    }

    /** A client of the first worker's REST API. */
    public ConnectClient connect() {
        return firstWorker().rest();
    }

    /** The embedded PostgreSQL server; empty if the stack uses an existing one. */
    public Optional<StackProcess> postgresProcess() {
        return postgresProcess.map(process -> process);
    }

    /** The first broker, which is the only one unless more were asked for. */
    public StackProcess kafkaProcess() {
        return brokers.get(0);
    }

    /** All brokers; their node ids are 1, 2 and so on. */
    public List<StackProcess> brokers() {
        return List.copyOf(brokers);
    }

    /** The first Connect worker, which is the only one unless more were asked for. */
    public StackProcess connectProcess() {
        return firstWorker().process();
    }

    /** All Connect workers. */
    public List<StackWorker> workers() {
        return workers;
    }

    /** Starts a polling relay for an outbox that is prepared for it. The relay is killed when the stack closes. */
    public StackProcess startRelay(PostgresAddress database) {
        ChildProcess relay = RelayPart.of(context, database, workersBootstrapServers);
        relay.start();
        return relay;
    }

    /** The folder with data and logs. */
    public Path workFolder() {
        return context.workFolder().path();
    }

    /** Stops all components, and deletes the work folder if it is temporary. Idempotent. */
    @Override
    public void close() {
        shutDown();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down. The hook stays registered, but has nothing left to stop.
            return;
        }
    }

    private StackWorker firstWorker() {
        return workers.stream()
                .findFirst()
                .orElseThrow(() -> new StackException("This stack was started without a Connect worker."));
    }

    /** The workers and then the brokers, which is the order for a clean shutdown. */
    private List<StackProcess> connectAndKafka() {
        return Stream.concat(workers.stream().map(StackWorker::process), brokers.stream())
                .toList();
    }

    private synchronized boolean isDown() {
        return down;
    }

    private synchronized void shutDown() {
        if (down) {
            return;
        }
        down = true;
        Guardian guardian = context.guardian();
        WorkFolder workFolder = context.workFolder();
        guardian.refuseLaunches();
        startup.cancel();
        if (workFolder.temporary() && server.isPresent()) {
            // All data is about to be deleted, so a clean shutdown would only take longer.
            connectAndKafka().forEach(StackProcess::kill);
        } else {
            connectAndKafka().forEach(StackProcess::stop);
        }
        postgresProcess.ifPresent(ChildProcess::stop);
        guardian.killRemaining();
        proxy.close();
        startup.awaitEnd();
        SharedMemory.free(PostgresServer.dataFolder(workFolder.path()));
        workFolder.discard();
        guardian.close();
    }
}
