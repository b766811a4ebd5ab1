package io.outboxcdc.service;

import java.util.Arrays;
import java.util.regex.Pattern;

/** An address as PostgreSQL's JDBC driver takes it. It is shown where the database cannot be reached. */
public final class PostgresUrl {

    /**
     * As a parameter, and in front of the host as in other tools' URLs: the driver takes all of that for the name of the host,
     * which its errors tell. An {@code @} in the parameters is a part of some users' names.
     */
    private static final Pattern WITH_PASSWORD = Pattern.compile("(?i)password=|^jdbc:postgresql://[^?]*@");

    private PostgresUrl() {}

    /** Whether somebody has written a password into it. */
    public static boolean hasPassword(String url) {
        return WITH_PASSWORD.matcher(url).find();
    }

    /**
     * Whether the driver would take a password in it for a part of the host, the database or another parameter, as it does
     * after a {@code ;} or a second {@code ?}. Errors quote those.
     */
    public static boolean hasMisplacedPassword(String url) {
        String[] addressAndQuery = url.split("\\?", 2);
        return hasPassword(addressAndQuery[0])
                || (addressAndQuery.length > 1
                        && Arrays.stream(addressAndQuery[1].split("&"))
                                .filter(parameter -> !parameter.matches("(ssl)?password=.*"))
                                .anyMatch(PostgresUrl::hasPassword));
    }
}
