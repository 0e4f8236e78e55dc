package io.tidemark.cli.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Asks a person at a terminal before records are deleted. A command includes it as a mixin. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Confirmation {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask for confirmation")
    boolean yes;

    /** Throws unless the answer is yes. Asks only if a person can read the question and answer it. */
    public void require(Supplier<String> question) {
        if (Terminal.givesInput() && Terminal.showsErrors()) {
            requireAlways(question);
        }
    }

    /** Asks on a terminal. A script fails at once, and its input is not read. */
    public void requireConfirmation(String risk, String question) {
        if (!yes && !Terminal.givesInput()) {
            throw new CommandFailure(risk + " Nothing was changed. A script needs --yes.");
        }
        requireAlways(() -> risk + " " + question, "Nothing was changed.");
    }

    /** Also asks in a script. The end of the input means no. */
    public void requireAlways(Supplier<String> question) {
        requireAlways(question, "Nothing was deleted.");
    }

    /** @param refusal the message if the answer is not yes */
    public void requireAlways(Supplier<String> question, String refusal) {
        if (yes) {
            return;
        }
        PrintWriter err = spec.commandLine().getErr();
        err.print(Terminal.safe(question.get()) + " [y/N] ");
        err.flush();
        String typed = readLine();
        if (!typed.matches("(?i)\\s*y(es)?\\s*")) {
            throw new CommandFailure(refusal + (Terminal.givesInput() ? "" : " A script needs --yes."));
        }
    }

    private static String readLine() {
        try {
            String line = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return line == null ? "" : line;
        } catch (IOException e) {
            throw new CommandFailure("The confirmation cannot be read: " + e.getMessage());
        }
    }
}
