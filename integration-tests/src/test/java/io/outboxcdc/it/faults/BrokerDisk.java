package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.stack.LocalStack;

import java.util.Map;

/** Backs up and restores the data folder of a single broker. */
public final class BrokerDisk {

    private BrokerDisk() {}

    public static void backUp(LocalStack stack) throws Exception {
        stack.kafkaProcess().freeze();
        try {
            inBrokerFolder(stack, "cp -a data backup");
        } finally {
            stack.kafkaProcess().thaw();
        }
    }

    public static void restore(LocalStack stack) throws Exception {
        stack.kafkaProcess().kill();
        inBrokerFolder(stack, "mv data \"$(mktemp -d lost.XXXX)\" && mv backup data");
        stack.kafkaProcess().start();
    }

    static void restoreTopic(LocalStack stack, String topic) throws Exception {
        restorePartitions(stack, topic + "-*");
    }

    /** Each pattern is a shell pattern for {@code topic-partition}. */
    static void restorePartitions(LocalStack stack, String... patterns) throws Exception {
        stack.kafkaProcess().kill();
        for (String pattern : patterns) {
            inBrokerFolder(stack, "mv data/%1$s \"$(mktemp -d lost.XXXX)\" && mv backup/%1$s data".formatted(pattern));
        }
        stack.kafkaProcess().start();
    }

    static void undoRestoreOfTopic(LocalStack stack, String topic) throws Exception {
        stack.kafkaProcess().kill();
        inBrokerFolder(stack, "mv data/%1$s-* backup && mv lost.*/%1$s-* data".formatted(topic));
        stack.kafkaProcess().start();
    }

    private static void inBrokerFolder(LocalStack stack, String command) throws Exception {
        Shell.run(
                "cd \"$BROKER\" && " + command,
                Map.of("BROKER", stack.workFolder().resolve("kafka").toString()));
    }
}
