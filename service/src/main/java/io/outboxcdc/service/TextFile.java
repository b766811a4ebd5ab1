package io.outboxcdc.service;

import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads configuration text as editors and shells save it: UTF-8, or UTF-16 with a byte order mark. */
public final class TextFile {
    private static final int LIMIT_MB = 16;

    private TextFile() {}

    /**
     * Reads a file or a pipe.
     *
     * @throws IOException with a reason to print after the file's name; it quotes no content
     */
    public static String read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes((LIMIT_MB << 20) + 1);
        } catch (NoSuchFileException e) {
            throw new IOException("no such file", e);
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied", e);
        }
        if (bytes.length > LIMIT_MB << 20) {
            throw new IOException("it is larger than the limit of " + LIMIT_MB + " MB");
        }
        return decode(bytes);
    }

    private static String decode(byte[] bytes) throws IOException {
        Charset charset;
        try (BOMInputStream in = BOMInputStream.builder()
                .setByteArray(bytes)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get()) {
            charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : StandardCharsets.UTF_8;
        }
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        boolean malformed = charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes), decoded, true)
                .isError();
        String text = decoded.flip().toString();
        if (malformed || text.indexOf(0) >= 0) {
            long line = 1
                    + text.chars().takeWhile(c -> c != 0).filter(c -> c == '\n').count();
            throw new IOException("line " + line + " is not " + charset + " text; save it as UTF-8");
        }
        // Concatenated files have a mark at the start of each part.
        return text.replaceAll("(?m)^\uFEFF+", "");
    }
}
