package io.outboxcdc.service;

import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Removes secrets from picocli's errors, which quote the arguments that it cannot match. */
public final class ArgumentErrors {

    /** Matches up to the value of an option, or the scheme of a URL. A webhook's URL is a secret even without a password. */
    private static final Pattern BEFORE_VALUE = Pattern.compile("^-[^=\\s]*[=\\s]([a-z:]+://)?|://");

    /** Matches the start of the part of an argument that can contain a password. */
    private static final Pattern ADDRESS = Pattern.compile("(?i)://|password=");

    private ArgumentErrors() {}

    public static String withoutPasswords(ParameterException wrong, String[] arguments) {
        List<String> quoted = new ArrayList<>(List.of(arguments));
        if (wrong instanceof UnmatchedArgumentException unmatched) {
            // The unmatched arguments include those read from an @file.
            quoted.addAll(unmatched.getUnmatched());
        }
        String told = String.valueOf(wrong.getMessage());
        for (String argument : quoted) {
            Matcher value = BEFORE_VALUE.matcher(argument);
            if (value.find()) {
                told = told.replace("'" + argument + "'", "'" + argument.substring(0, value.end()) + "...'");
            }
            Matcher address = ADDRESS.matcher(argument);
            if (address.find() && (argument.contains("@") || PostgresUrl.hasPassword(argument))) {
                told = told.replace(argument.substring(address.start()), address.group() + "...");
            }
        }
        return told;
    }
}
