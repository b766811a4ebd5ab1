package io.outboxcdc.stack;

import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.agent.builder.ResettableClassFileTransformer;
import net.bytebuddy.asm.Advice;

import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

import static net.bytebuddy.matcher.ElementMatchers.named;

/**
 * Makes the I/O thread of every Kafka producer in this JVM pause right after it has found nothing to send, as a busy
 * machine may do at any time. Every commit then hits a race that is otherwise rare.
 */
public final class SlowSender implements AutoCloseable {

    private static final String ACCUMULATOR = "org.apache.kafka.clients.producer.internals.RecordAccumulator";

    private final Instrumentation instrumentation;
    private final ResettableClassFileTransformer pause;

    private SlowSender(Instrumentation instrumentation, ResettableClassFileTransformer pause) {
        this.instrumentation = instrumentation;
        this.pause = pause;
    }

    static SlowSender start() {
        return start(ByteBuddyAgent.install());
    }

    /** Slows the producers of one of the stack's processes, until it exits. */
    static void startIn(long pid, Path folder) throws IOException {
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Agent-Class",
                        SlowSender.class.getName(),
                        "Can-Retransform-Classes",
                        "true",
                        "Class-Path",
                        location(SlowSender.class) + " " + location(AgentBuilder.class))
                .forEach(manifest.getMainAttributes()::putValue);
        Path agent = folder.resolve("slow-sender.jar");
        new JarOutputStream(Files.newOutputStream(agent), manifest).close();
        ByteBuddyAgent.attach(agent.toFile(), Long.toString(pid));
    }

    /** Called by the JVM that {@link #startIn} attaches to. */
    public static void agentmain(String arguments, Instrumentation instrumentation) {
        start(instrumentation);
    }

    private static String location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().toString();
    }

    private static SlowSender start(Instrumentation instrumentation) {
        ResettableClassFileTransformer pause = new AgentBuilder.Default()
                .disableClassFormatChanges()
                .with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
                .type(named(ACCUMULATOR))
                .transform((builder, type, loader, module, domain) ->
                        builder.visit(Advice.to(PauseWhenIdle.class).on(named("hasIncomplete"))))
                .installOn(instrumentation);
        return new SlowSender(instrumentation, pause);
    }

    @Override
    public void close() {
        pause.reset(instrumentation, AgentBuilder.RedefinitionStrategy.RETRANSFORMATION);
    }

    /** Inlined into the producer's class, so it may use the JDK only. */
    static final class PauseWhenIdle {

        private PauseWhenIdle() {}

        @Advice.OnMethodExit
        static void pause(@Advice.Return boolean incomplete) throws InterruptedException {
            if (!incomplete) {
                Thread.sleep(5);
            }
        }
    }
}
