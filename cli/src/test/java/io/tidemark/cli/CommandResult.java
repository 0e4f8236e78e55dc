package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.client.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The exit status and the output of a command of {@code tidemark} that ran in this process. */
public record CommandResult(int status, String out, String err) {
    /** Runs {@code tidemark COMMAND ARGUMENTS}. */
    public static CommandResult of(String command, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        int status = Main.run(List.of(words(command, arguments)), new Output(out), new PrintWriter(err));
        return new CommandResult(status, out.toString(StandardCharsets.UTF_8), err.toString());
    }

    /** Runs a command while standard input has these bytes. */
    public static CommandResult withInput(byte[] input, Supplier<CommandResult> command) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input));
        try {
            return command.get();
        } finally {
            System.setIn(before);
        }
    }

    /** Returns the command with its fields set from the arguments. Does not run it. */
    @SuppressWarnings("TypeParameterUnusedInFormals")
    static <T> T parse(String command, String... arguments) {
        return Main.parser()
                .parseArgs(words(command, arguments))
                .subcommand()
                .commandSpec()
                .commandLine()
                .getCommand();
    }

    static void assertRejected(String reason, String command, String... arguments) {
        assertThat(of(command, arguments))
                .isEqualTo(new CommandResult(
                        2, "", "tidemark: " + reason + "\nSee \"tidemark " + command + " --help\".\n"));
    }

    private static String[] words(String command, String... arguments) {
        return Stream.concat(Stream.of(command), Stream.of(arguments)).toArray(String[]::new);
    }
}
