package io.outboxcdc.boot;

import java.util.ArrayList;
import java.util.List;

/** Times a library call beside its equivalent in plain JDBC. */
final class Timings {

    /** One of the two calls. Its argument counts the calls, from 0. */
    interface Call {
        void run(int number) throws Exception;
    }

    private Timings() {}

    /** Alternates the calls, and prints their median times. The first third only warms up. */
    static void compare(String name, int calls, Call library, Call plain) throws Exception {
        List<Double> ours = new ArrayList<>();
        List<Double> theirs = new ArrayList<>();
        for (int number = 0; number < calls; number++) {
            ours.add(micros(library, number));
            theirs.add(micros(plain, number));
        }
        print(name, median(ours.subList(calls / 3, calls)), median(theirs.subList(calls / 3, calls)));
    }

    static void print(String name, double libraryMicros, double plainMicros) {
        System.out.printf(
                "| %s | %.0f us | %.0f us in plain JDBC | %.2f |%n",
                name, libraryMicros, plainMicros, libraryMicros / plainMicros);
    }

    static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    private static double micros(Call call, int number) throws Exception {
        long start = System.nanoTime();
        call.run(number);
        return (System.nanoTime() - start) / 1e3;
    }
}
