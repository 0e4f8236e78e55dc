package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

final class UsageErrorsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        raed orders                        | tidemark              | unknown command raed. Did you mean "tidemark read"?
        topics descibe orders              | tidemark topics       | unknown command descibe. Did you mean "tidemark topics describe"?
        topics tail orders                 | tidemark topics       | unknown command tail. Did you mean "tidemark tail"?
        --verison                          | tidemark              | unknown option --verison. Did you mean --version?
        read orders --form=-1h             | tidemark read         | unknown option --form. Did you mean --from?
        read orders -partition 1           | tidemark read         | unknown option -partition. Did you mean --partition?
        read orders -c 1                   | tidemark read         | unknown option -c. Did you mean -n?
        read orders -J                     | tidemark read         | unknown option -J. Did you mean --format json?
        read --folow                       | tidemark read         | unknown option --folow. Did you mean --follow?
        read -t orders                     | tidemark read         | unknown option -t. Specify TOPIC without this option
        topics configure a -c segment.ms=1 | tidemark topics configure | unknown option -c. Specify NAME=VALUE without this option
        read orders -x                     | tidemark read         | unknown option -x
        write orders -5°                   | tidemark write        | unexpected argument -5°. Put -- before a VALUE that begins with -
        write orders -hello                | tidemark write        | use -h by itself, or put -- before a value that begins with -
        write orders -x                    | tidemark write        | unknown option -x. Put -- before a VALUE that begins with -
        write orders --kye=a               | tidemark write        | unknown option --kye. Did you mean --key?
        read orders more                   | tidemark read         | unexpected argument more
        read                               | tidemark read         | TOPIC is missing
        read orders -n                     | tidemark read         | --limit needs a value
        read orders -n ten                 | tidemark read         | --limit ten is not a whole number
        read orders -p 1,x                 | tidemark read         | --partition x is not a whole number
        tail orders -n 9999999999          | tidemark tail         | --lines 9999999999 has too many digits
        read orders -o ned                 | tidemark read         | --offset ned is not an offset such as 4711, -5, start or end
        topics --format tabel              | tidemark topics       | --format tabel is not one of table, jsonl, json. Did you mean table?
        topics list --ulr x                | tidemark topics list  | unknown option --ulr. Did you mean --url?
        topics create orders 6             | tidemark topics create | 6 is not NAME=VALUE
        groups seek                        | tidemark groups seek  | GROUP is missing
        queues seek orders billing         | tidemark queues seek  | --to is missing
        queues create a b --dead-letters 1 | tidemark queues create | --dead-letters 1 is neither true nor false
        write orders x -H source           | tidemark write        | --header source is not NAME=TEXT
        server --retention 1d              | tidemark server       | unknown option --retention. Did you mean --default-retention?
        local --in-memroy                  | tidemark local        | unknown option --in-memroy. Did you mean --in-memory?
        users ad ann                       | tidemark users        | unknown command ad. Did you mean "tidemark users add"?
        """)
    void errorIsItsCauseAndOneLineAboutTheHelp(String line, String command, String cause) {
        String[] words = line.split(" ", -1);

        assertThat(CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length)))
                .isEqualTo(new CommandResult(2, "", "tidemark: " + cause + "\nSee \"" + command + " --help\".\n"));
    }

    /** EMPTY stands for an empty argument, as an unset shell variable gives it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        topics delete EMPTY               | topic name
        topics trim EMPTY -o end          | topic name
        read EMPTY                        | topic name
        write EMPTY a                     | topic name
        queues list EMPTY                 | topic name
        queues delete orders EMPTY        | group name
        subscriptions delete orders EMPTY | name
        schemas configure EMPTY --reset   | subject name
        """)
    void emptyNameIsRefusedBeforeAnyRequest(String line, String noun) {
        String[] words = (line.replace("EMPTY", "") + " --url=http://127.0.0.1:0").split(" ", -1);

        CommandResult result = CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).startsWith("tidemark: the " + noun + " is empty\n");
    }

    /** Only parses, so no command runs. */
    @Test
    @Exhaustive
    void wrongValueOfAnyOptionIsNamedInPlainWords() {
        StringWriter err = new StringWriter();
        CommandLine parser = Main.parser().setErr(new PrintWriter(err, true));
        int errors = 0;
        for (CommandLine command : withSubcommands(parser).toList()) {
            for (OptionSpec option : command.getCommandSpec().options()) {
                for (String value : List.of("w(rong", "1.5", "99999999999999999999")) {
                    List<String> words = new ArrayList<>(
                            List.of(command.getCommandSpec().qualifiedName().split(" ")));
                    words.add(option.longestName() + "=" + value);
                    String[] arguments = words.stream().skip(1).toArray(String[]::new);
                    try {
                        parser.parseArgs(arguments);
                    } catch (ParameterException e) {
                        err.getBuffer().setLength(0);
                        UsageErrors.report(e, arguments);
                        errors++;
                        assertThat(err.toString())
                                .as("%s", words)
                                .hasLineCount(2)
                                .doesNotContainPattern(
                                        "(?i)java|exception|invalid value|cannot be|\\b(long|int|boolean|null|index)\\b|['<\\[]");
                    }
                }
            }
        }
        assertThat(errors).isGreaterThan(300);
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().distinct().flatMap(UsageErrorsTest::withSubcommands));
    }
}
