package io.outboxcdc.cli.report;

import io.outboxcdc.cli.console.TerminalText;
import io.outboxcdc.delivery.topic.ArrivedEvent;

import java.io.PrintWriter;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;

/** Prints a table with one line per event, and a line whenever the date changes. Thread-safe. */
public final class LiveTable {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);
    private static final Set<Integer> NUMBERS = Set.of(2, 6);

    /** The maximum column width. It fits a UUID, and keeps a very long key from pushing other columns off the screen. */
    private static final int WIDEST = 40;

    private final PrintWriter out;
    private LocalDate day;
    private boolean headPrinted;
    /** Column widths. They only grow, because the length of later keys is unknown. */
    private final int[] widths = {12, 21, 4, 10, 22, 36, 5};

    /** @param today the date that needs no date line */
    public LiveTable(PrintWriter out, LocalDate today) {
        this.out = out;
        this.day = today;
    }

    /**
     * Prints one event.
     *
     * @param time the value of the first column
     * @param latencyMillis its delivery latency; empty if unknown
     */
    public synchronized void print(LocalDateTime time, ArrivedEvent event, OptionalLong latencyMillis) {
        if (!headPrinted) {
            printLine("time", "topic", "part", "key", "type", "id", "ms");
            headPrinted = true;
        }
        if (!time.toLocalDate().equals(day)) {
            day = time.toLocalDate();
            out.println(day);
        }
        printLine(
                TIME.format(time),
                event.topic(),
                Integer.toString(event.partition()),
                event.key().orElse("-"),
                event.deadLetterReason().or(event::eventType).orElse("-"),
                event.idText().orElse("-"),
                latencyMillis.isPresent() ? Long.toString(latencyMillis.getAsLong()) : "-");
        out.flush();
    }

    private void printLine(String... cells) {
        StringJoiner line = new StringJoiner("  ");
        for (int column = 0; column < cells.length; column++) {
            String cell = TerminalText.line(cells[column]);
            widths[column] = Math.max(widths[column], Math.min(cell.length(), WIDEST));
            String blanks = " ".repeat(Math.max(0, widths[column] - cell.length()));
            line.add(NUMBERS.contains(column) ? blanks + cell : cell + blanks);
        }
        out.println(line);
    }
}
