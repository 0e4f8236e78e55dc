package io.tidemark.cli.client;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Says where the output of a command goes, and makes text safe to show. */
public final class Terminal {
    /** Control characters, and those that change the direction of text. */
    private static final Pattern ACTIVE = Pattern.compile("[\\p{Cc}\\u2028-\\u202e\\u2066-\\u2069]");

    private static final String PROPERTY = "tidemark.terminal";

    private Terminal() {}

    public static boolean givesInput() {
        return isTerminal("in");
    }

    public static boolean showsOutput() {
        return isTerminal("out");
    }

    public static boolean showsErrors() {
        return isTerminal("err");
    }

    /** Runs a command of this process whose output goes to a file, although the process may have a terminal. */
    public static void withRedirectedOutput(Runnable command) {
        String streams = System.getProperty(PROPERTY, "");
        System.setProperty(PROPERTY, streams.replace("out", ""));
        try {
            command.run();
        } finally {
            System.setProperty(PROPERTY, streams);
        }
    }

    /** Java cannot ask about one stream, so the start script does. */
    private static boolean isTerminal(String stream) {
        return System.getProperty(PROPERTY, "").contains(stream);
    }

    /** Returns the word with the quotes that a shell needs for it. */
    public static String forShell(String word) {
        return word.matches("[\\w.:/-][\\w.:/=,-]*") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Returns the text on one line. Each character that a terminal would act on is written as its code. */
    public static String safe(String text) {
        return ACTIVE.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        switch (found.group()) {
                            case "\n" -> "\\n";
                            case "\r" -> "\\r";
                            case "\t" -> "\\t";
                            default -> "\\u%04x".formatted((int) found.group().charAt(0));
                        }));
    }
}
