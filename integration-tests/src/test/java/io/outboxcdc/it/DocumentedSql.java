package io.outboxcdc.it;

import java.util.List;

/** The SQL that a page shows, for the tests that run it. */
public final class DocumentedSql {

    private DocumentedSql() {}

    /**
     * The blocks in their order.
     *
     * @param page its place below {@code docs}
     */
    public static List<String> of(String page) {
        return DocumentedBlocks.of("docs/" + page, "sql");
    }

    /** The blocks of one section of a page below {@code docs}, in their order. */
    public static List<String> of(String page, String heading) {
        return DocumentedBlocks.in("docs/" + page, heading, "sql");
    }
}
