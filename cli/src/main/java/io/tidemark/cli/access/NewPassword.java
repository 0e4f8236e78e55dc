package io.tidemark.cli.access;

import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.PasswordPrompt;
import io.tidemark.cli.client.SavedPassword;
import io.tidemark.cli.client.Terminal;
import java.io.IOException;
import java.util.Optional;

/** Reads the password for a user: twice from a terminal, or one line from standard input. */
final class NewPassword {
    private static final int MAX_INPUT_BYTES = 8_192;

    private NewPassword() {}

    static String of(String user) {
        return Terminal.givesInput() ? typed(user) : piped();
    }

    private static String typed(String user) {
        String password = PasswordPrompt.ask("New password for " + user + ": ")
                .orElseThrow(() -> new CommandFailure("No password was given. Type it, or pipe it into the command."));
        Optional<String> repeated = PasswordPrompt.ask("Repeat the password: ");
        if (!repeated.equals(Optional.of(password))) {
            throw new CommandFailure("The passwords do not match. Nothing was changed.");
        }
        return password;
    }

    private static String piped() {
        try {
            return StrictUtf8Codec.decode(System.in.readNBytes(MAX_INPUT_BYTES))
                    .map(SavedPassword::of)
                    .orElseThrow(() -> new CommandFailure("The password is not valid UTF-8. Save it as UTF-8."));
        } catch (IOException e) {
            throw new CommandFailure("The password cannot be read from standard input: " + e.getMessage());
        }
    }
}
