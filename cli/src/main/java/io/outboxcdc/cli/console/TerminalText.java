package io.outboxcdc.cli.console;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.HexFormat;

/** Escapes characters that a terminal would act on instead of printing. The escapes are also valid inside JSON strings. */
public final class TerminalText {
    private TerminalText() {}

    /** A value from a row or a record, on one line. */
    public static String line(String text) {
        return escape(text, "");
    }

    /** Protects all output of a command, including server messages that quote user data. Line breaks and tabs pass. */
    public static PrintWriter escaping(PrintWriter target) {
        String layout = "\t" + System.lineSeparator();
        Writer filter = new Writer() {
            @Override
            public void write(char[] text, int offset, int length) {
                target.write(escape(new String(text, offset, length), layout));
            }

            @Override
            public void flush() {
                target.flush();
            }

            @Override
            public void close() {
                target.close();
            }
        };
        return new PrintWriter(filter, true) {
            @Override
            public boolean checkError() {
                return target.checkError();
            }
        };
    }

    private static String escape(String text, String allowed) {
        StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (!isControl(character) || allowed.indexOf(character) >= 0) {
                escaped.append(character);
            } else {
                escaped.append(
                        switch (character) {
                            case '\n' -> "\\n";
                            case '\r' -> "\\r";
                            case '\t' -> "\\t";
                            default -> "\\u" + HexFormat.of().toHexDigits(character);
                        });
            }
        }
        return escaped.toString();
    }

    private static boolean isControl(char character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            // The two joiners are part of ordinary Persian and Indic text and of emoji.
            case Character.FORMAT -> character != 0x200C && character != 0x200D;
            default -> false;
        };
    }
}
