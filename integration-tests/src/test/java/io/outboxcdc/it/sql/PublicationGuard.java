package io.outboxcdc.it.sql;

/** For tests of what happens without a publication, which the guard of {@code 30_publication.sql} would not let come about. */
public final class PublicationGuard {
    private PublicationGuard() {}

    /** The statements that drop it in the way which the guard's hint names, and leave the session guarded again. */
    public static String dropAnyway(String publication) {
        return "SET outbox.allow_publication_drop = on; DROP PUBLICATION " + publication
                + "; RESET outbox.allow_publication_drop";
    }
}
