package io.tidemark.cli.client;

import java.util.Map;
import java.util.Optional;

/** A password that comes from a file, directly or through a variable. */
public final class SavedPassword {
    private SavedPassword() {}

    /** Removes the byte order mark and the line ends that editors add. */
    public static String of(String text) {
        return text.replaceAll("^\\uFEFF|[\\r\\n]+\\z", "");
    }

    /** Returns the password in a variable; empty if the variable is missing or has none. */
    public static Optional<String> in(Map<String, String> environment, String variable) {
        String password = of(environment.getOrDefault(variable, ""));
        // Java puts this character in place of each byte that it cannot decode, which gives another password.
        if (password.contains("\uFFFD")) {
            throw new CommandFailure(variable + " is not valid text in your locale's encoding. If it comes from a file,"
                    + " save that file as UTF-8.");
        }
        return password.isEmpty() ? Optional.empty() : Optional.of(password);
    }
}
