package io.outboxcdc.it;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.Map;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** An {@code outboxctl} command on a thread of this JVM, which saves a JVM start and its class loading per call. */
final class InProcessCommand extends Process {

    private final Pipe out = Pipe.open();
    private final Pipe err = Pipe.open();
    private final Thread thread;
    private volatile int exitCode = -1;

    InProcessCommand(Map<String, String> environment, String... arguments) throws IOException {
        thread = new Thread(() -> run(environment, arguments), "outboxctl");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(Map<String, String> environment, String... arguments) {
        try (PrintWriter output = writer(out);
                PrintWriter errors = writer(err)) {
            exitCode = io.outboxcdc.cli.Outboxctl.run(environment, output, errors, arguments);
        }
    }

    private static PrintWriter writer(Pipe pipe) {
        return new PrintWriter(Channels.newWriter(pipe.sink(), UTF_8), true);
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
        return Channels.newInputStream(out.source());
    }

    @Override
    public InputStream getErrorStream() {
        return Channels.newInputStream(err.source());
    }

    @Override
    public int waitFor() throws InterruptedException {
        thread.join();
        return exitCode;
    }

    @Override
    public int exitValue() {
        if (thread.isAlive()) {
            throw new IllegalThreadStateException("The command is still running");
        }
        return exitCode;
    }

    @Override
    public void destroy() {
        thread.interrupt();
    }

    @Override
    public long pid() {
        throw new UnsupportedOperationException("Start a command with Outboxctl.spawn to send it signals");
    }

    @Override
    public Stream<ProcessHandle> descendants() {
        return Stream.empty();
    }
}
