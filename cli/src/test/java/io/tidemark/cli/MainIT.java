package io.tidemark.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TidemarkServices;
import io.tidemark.server.LocalServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what all commands of {@code tidemark} share. */
class MainIT {
    @Test
    void helpIgnoresAllOtherArguments() {
        CommandResult help = CommandResult.of("local", "--help");

        assertThat(help.status()).isZero();
        assertThat(help.out()).startsWith("usage: tidemark local").contains("--kafka-port", "--data");
        assertThat(CommandResult.of("local", "--nonsense", "--port", "x", "-h")).isEqualTo(help);
        assertThat(CommandResult.of("local", "--data", "--help")).isEqualTo(help);
        assertThat(CommandResult.of("help", "local")).isEqualTo(help);
        assertThat(CommandResult.of("audit", "--nonsense", "--help").out()).startsWith("usage: tidemark audit");
    }

    @Test
    void serverIsASecondNameForLocal() {
        String help =
                CommandResult.of("local", "--help").out().replace("usage: tidemark local", "usage: tidemark server");

        assertThat(CommandResult.of("server", "--help").out()).isEqualTo(help);
        assertThat(CommandResult.of("help", "server").out()).isEqualTo(help);
        CommandResult.assertRejected("--port x is not a number from 0 to 65535", "server", "--port", "x");
    }

    @Test
    void unknownCommandIsRejectedWithTheWayToTheListOfCommands() {
        String usage = CommandResult.of("help").out();

        assertThat(usage).startsWith("usage: tidemark COMMAND").contains("local, server", "audit", "completion");
        assertThat(CommandResult.of("remote", "--port", "1"))
                .isEqualTo(new CommandResult(2, "", "tidemark: unknown command remote\nSee \"tidemark --help\".\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "consume, orders, tidemark read",
        "produce, orders, tidemark write",
        "topic, list, tidemark topics",
        "topics, consume, tidemark read",
        "groups, reset, tidemark groups seek"
    })
    void wordOfAnotherToolGetsASuggestion(String command, String argument, String meant) {
        CommandResult result = CommandResult.of(command, argument);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).startsWith("tidemark: unknown command ").contains("Did you mean \"" + meant + "\"?\n");
    }

    @Test
    void bashCompletesCommandsAndOptions(@TempDir Path directory) throws Exception {
        Path script = Files.writeString(
                directory.resolve("completion"), CommandResult.of("completion").out());
        String complete = """
            source "$0"
            compopt() { :; } # works only at a prompt
            COMP_WORDS=(tidemark "$@") COMP_CWORD=$# COMP_LINE="tidemark $*"
            _complete_tidemark
            echo "${COMPREPLY[*]}"
            """;

        assertThat(run("bash", "-c", complete, script.toString(), "au")).isEqualTo("audit\n");
        assertThat(run("bash", "-c", complete, script.toString(), "server", "--kafka-p"))
                .isEqualTo("--kafka-port\n");
    }

    @Test
    @Exhaustive
    void commandsLoadNoServerAndNoLibraryBeforeTheyRun() throws Exception {
        // This command reads the options of all others.
        assertThat(loadedClasses("completion"))
                .contains(LocalCommand.class.getName() + " ")
                .doesNotContain(LocalServer.class.getName() + " ", TidemarkServices.class.getName() + " ")
                .doesNotContain(
                        "] io.vertx.", "] org.apache.kafka.", "] software.amazon.", "] org.h2.", "] org.slf4j.");
    }

    @Test
    @Exhaustive
    void commandDoesNotLoadTheOptionsOfOtherCommands() throws Exception {
        assertThat(loadedClasses("audit", "--help"))
                .contains("usage: tidemark audit")
                .doesNotContain("io.tidemark.server.ServerOptions");
    }

    private static String loadedClasses(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-verbose:class",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        return run(command.toArray(String[]::new));
    }

    private static String run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String out = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
        return out;
    }
}
