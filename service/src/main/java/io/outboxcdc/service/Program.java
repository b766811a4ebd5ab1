package io.outboxcdc.service;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;

/** The life of a program: one argument, its configuration file; it runs until it is stopped. */
public final class Program {

    private static final int USAGE = 2;

    private Program() {}

    /**
     * What runs.
     *
     * @param greeting printed when it does, with the place to look at
     * @param end      called when the program is stopped
     */
    public record Running(String greeting, Runnable end) {}

    /** How it is started. */
    @FunctionalInterface
    public interface Start {

        /** What an exception says is printed without a trace: what failed, and what to do. */
        Running from(Path configuration) throws ConfigurationException, IOException, SQLException;
    }

    /**
     * Ends the JVM with 2 when the arguments are wrong, and with 1 when it cannot start.
     *
     * @param jar the name of the program's archive
     */
    @SuppressWarnings("SystemOut") // before there is a log
    public static void run(String jar, String[] arguments, Start start) throws InterruptedException {
        DriverLog.withholdUrls();
        if (arguments.length != 1) {
            System.err.println("usage: java -jar " + jar + " CONFIGURATION-FILE");
            System.exit(USAGE);
        }
        try {
            Running running = start.from(Path.of(arguments[0]));
            Runtime.getRuntime().addShutdownHook(new Thread(running.end, "shutdown"));
            System.out.println(running.greeting);
            new CountDownLatch(1).await();
        } catch (ConfigurationException | IOException | SQLException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        } catch (RuntimeException | Error e) {
            // What was started already would keep the JVM, and nobody would see that it does nothing.
            e.printStackTrace();
            System.exit(1);
        }
    }
}
