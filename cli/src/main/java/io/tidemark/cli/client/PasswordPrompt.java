package io.tidemark.cli.client;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Asks for a password on the terminal, and does not show it. Java's console cannot be used: it is missing as soon as
 * standard input or output is a pipe.
 */
public final class PasswordPrompt {
    private static final File TERMINAL = new File("/dev/tty");

    private PasswordPrompt() {}

    /** Returns the typed line; empty if there is no terminal, or the user has ended the input. */
    public static Optional<String> ask(String question) {
        if (!Terminal.showsErrors()) {
            return Optional.empty();
        }
        boolean isEchoOff = setEcho(false);
        if (!isEchoOff) {
            return Optional.empty();
        }
        Thread onInterrupt = new Thread(() -> setEcho(true));
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try (BufferedReader typed = Files.newBufferedReader(TERMINAL.toPath(), StandardCharsets.UTF_8)) {
            System.err.print(Terminal.safe(question));
            System.err.flush();
            return Optional.ofNullable(typed.readLine());
        } catch (IOException _) {
            return Optional.empty();
        } finally {
            System.err.println();
            setEcho(true);
            Runtime.getRuntime().removeShutdownHook(onInterrupt);
        }
    }

    /** Returns whether it has worked. */
    private static boolean setEcho(boolean isOn) {
        try {
            Process stty = new ProcessBuilder("stty", isOn ? "echo" : "-echo")
                    .redirectInput(TERMINAL)
                    .start();
            return stty.onExit().join().exitValue() == 0;
        } catch (IOException _) {
            return false;
        }
    }
}
