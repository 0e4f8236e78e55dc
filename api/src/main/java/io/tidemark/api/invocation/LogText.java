package io.tidemark.api.invocation;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes a client's text as the value of a field {@code name=value} in a log line. */
public final class LogText {
    private static final int MAX_CHARS = 2_048;
    private static final Pattern PLAIN = Pattern.compile("[\\w.:/@*+-]+");

    /** What could end the value or the line, steer a terminal, or look like another field to a search. */
    private static final Pattern UNSAFE = Pattern.compile("[\"\\\\=\\p{C}\\p{Zl}\\p{Zp}]");

    private LogText() {}

    /** Returns a plain word as it is, and any other text as a JSON string. Cuts a long text. */
    public static String of(String text) {
        String cut = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
        return PLAIN.matcher(cut).matches()
                ? cut
                : '"' + UNSAFE.matcher(cut).replaceAll(found -> Matcher.quoteReplacement(escaped(found.group()))) + '"';
    }

    private static String escaped(String text) {
        return text.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining());
    }
}
