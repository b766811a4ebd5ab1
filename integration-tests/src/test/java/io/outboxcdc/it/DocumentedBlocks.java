package io.outboxcdc.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** What a page shows between code fences, for the tests that run it. The psql variable {@code slot} is the default slot. */
public final class DocumentedBlocks {

    private static final Pattern NEXT_SECTION = Pattern.compile("(?m)^## |\\z");

    private DocumentedBlocks() {}

    /**
     * The blocks of one language in their order.
     *
     * @param page its place below the project's root
     */
    public static List<String> of(String page, String language) {
        return in(read(page), language);
    }

    private static String read(String page) {
        Path file = TestHome.path().resolve(page);
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + file, e);
        }
    }

    /** The blocks of one language below one heading of a file, in their order. */
    public static List<String> in(String page, String heading, String language) {
        String after = read(page).split("## " + Pattern.quote(heading) + "\n", 2)[1];
        return in(NEXT_SECTION.split(after, 2)[0], language);
    }

    static List<String> in(String text, String language) {
        return Pattern.compile("(?ms)^ *```" + Pattern.quote(language) + "\\n(.*?)^ *```")
                .matcher(text)
                .results()
                .map(found -> found.group(1).stripIndent().replace(":'slot'", "'outbox'"))
                .toList();
    }
}
