package io.tidemark.cli;

import io.tidemark.cli.client.Terminal;
import io.tidemark.topic.NearestName;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Tells the user what is wrong with the arguments of a command. picocli's own messages name Java's types. */
final class UsageErrors {
    /** The words of other tools, such as rpk and kcat, with the commands that do the same here. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("consume", "read"),
            Map.entry("cat", "read"),
            Map.entry("export", "read"),
            Map.entry("produce", "write"),
            Map.entry("import", "load"),
            Map.entry("consumer-groups", "groups"),
            Map.entry("ls", "list"),
            Map.entry("rm", "delete"),
            Map.entry("alter", "configure"),
            Map.entry("alter-config", "configure"),
            Map.entry("add-partitions", "configure"),
            Map.entry("reset", "seek"),
            Map.entry("reset-offsets", "seek"));

    /** The same for options. */
    private static final Map<String, String> OPTION_SYNONYMS = Map.of(
            "-c", "-n",
            "--num", "-n",
            "--limit", "-n",
            "--max-messages", "-n",
            "-J", "--format json",
            "--json", "--format json",
            "-b", "--url",
            "--brokers", "--url",
            "--bootstrap-server", "--url",
            "--schema-id", "--subject");

    /** The options of other tools for what is a plain argument here. */
    private static final Map<String, String> PLAIN_ARGUMENTS = Map.of(
            "-t", "TOPIC",
            "--topic", "TOPIC",
            "-g", "GROUP",
            "--group", "GROUP",
            "-c", "NAME=VALUE",
            "--config", "NAME=VALUE",
            "--set", "NAME=VALUE");

    private UsageErrors() {}

    /** Prints the cause and where the help is, and returns the exit status. */
    static int report(ParameterException problem, String[] arguments) {
        CommandLine command = problem.getCommandLine();
        command.getErr().println("tidemark: " + Terminal.safe(cause(problem, List.of(arguments))));
        command.getErr().println("See \"" + command.getCommandSpec().qualifiedName() + " --help\".");
        return ExitCode.USAGE;
    }

    private static String cause(ParameterException problem, List<String> arguments) {
        CommandLine command = problem.getCommandLine();
        boolean isUnmatched = problem instanceof UnmatchedArgumentException;
        if (isUnmatched || problem.getCause() instanceof TypeConversionException) {
            // picocli reads -partition as -p with the value "artition".
            for (String word : arguments) {
                if (command.getCommandSpec().optionsMap().containsKey("-" + word.split("=", 2)[0])) {
                    return unknown(word, command);
                }
            }
        }
        if (problem instanceof UnmatchedArgumentException unmatched) {
            return unknown(unmatched.getUnmatched().get(0), command);
        }
        if (problem instanceof MissingParameterException missing) {
            return command.getUnmatchedArguments().isEmpty()
                    ? missing(missing.getMissing().get(0), arguments)
                    : unknown(command.getUnmatchedArguments().get(0), command);
        }
        if (problem.getArgSpec() == null || problem.getValue() == null) {
            return String.valueOf(problem.getMessage());
        }
        return wrongValue(problem, problem.getArgSpec(), problem.getValue());
    }

    private static String missing(ArgSpec missing, List<String> arguments) {
        if (missing instanceof OptionSpec option
                && Arrays.stream(option.names()).anyMatch(arguments::contains)) {
            return nameOf(option) + " needs a value";
        }
        return nameOf(missing) + " is missing";
    }

    private static String wrongValue(ParameterException problem, ArgSpec argument, String value) {
        if (argument.typeInfo().isMap()) {
            return value + " is not " + argument.paramLabel();
        }
        String name = nameOf(argument);
        if (value.isBlank()) {
            return name + " needs a value";
        }
        Class<?> type = argument.auxiliaryTypes()[0];
        Optional<String> expected = argument.converters().length == 0 ? expected(type, value) : Optional.empty();
        boolean hasGroups = name.equals("--by") && argument.command().findOption("--group-by") != null;
        String message = expected.map(text -> name + " " + value + " " + text)
                .orElseGet(() -> problem.getCause() instanceof TypeConversionException conversion
                        ? name + " " + conversion.getMessage()
                        : name + " cannot be " + value);
        return hasGroups && !value.matches("\\d.*") ? message + ". For a field, use --group-by" : message;
    }

    /** Says what is wrong with a value of a type that picocli converts itself. */
    private static Optional<String> expected(Class<?> type, String value) {
        if (Set.of(int.class, Integer.class, long.class, Long.class).contains(type)) {
            return Optional.of(value.matches("[+-]?\\d+") ? "has too many digits" : "is not a whole number");
        }
        if (Set.of(boolean.class, Boolean.class).contains(type)) {
            return Optional.of("is neither true nor false");
        }
        if (type == LocalDate.class) {
            return Optional.of("is not a date such as 2026-05-20");
        }
        if (type == Pattern.class) {
            return Optional.of("is not a regular expression. Check its brackets and backslashes");
        }
        if (!type.isEnum()) {
            return Optional.empty();
        }
        List<String> words = Arrays.stream(type.getEnumConstants())
                .map(word -> word.toString().toLowerCase(Locale.ROOT))
                .toList();
        return Optional.of("is not one of " + String.join(", ", words) + question(NearestName.find(value, words)));
    }

    private static String unknown(String word, CommandLine command) {
        boolean mayBeAValue = word.startsWith("-") && command.getCommandName().equals("write");
        String hint = mayBeAValue ? ". Put -- before a VALUE that begins with -" : "";
        if (word.matches("(?s)-\\D.*")) {
            String option = word.split("=", 2)[0];
            return "unknown option " + option
                    + command.getCommandSpec().positionalParameters().stream()
                            .map(ArgSpec::paramLabel)
                            .filter(label -> label.equals(PLAIN_ARGUMENTS.get(option)))
                            .map(label -> ". Specify " + label + " without this option")
                            .findFirst()
                            .or(() -> nearestOption(option, command).map(name -> question(Optional.of(name))))
                            .orElse(hint);
        }
        if (command.getCommandSpec().positionalParameters().stream()
                .anyMatch(list -> list.typeInfo().isMap())) {
            return word + " is not NAME=VALUE";
        }
        return command.getSubcommands().isEmpty()
                ? "unexpected argument " + word + hint
                : "unknown command " + word
                        + question(nearestCommand(word, command).map(name -> '"' + name + '"'));
    }

    private static Optional<String> nearestOption(String typed, CommandLine command) {
        Set<String> names = command.getCommandSpec().optionsMap().keySet();
        List<String> words = names.stream()
                .filter(name -> name.startsWith("--"))
                .map(name -> name.substring(2))
                .toList();
        return Optional.ofNullable(OPTION_SYNONYMS.get(typed))
                .filter(synonym -> names.contains(synonym.split(" ", 2)[0]))
                .or(() -> NearestName.find(typed.replaceFirst("^-+", ""), words).map(word -> "--" + word));
    }

    /** Looks among the commands of this level, and then of the top one: rpk has "topic consume". */
    private static Optional<String> nearestCommand(String typed, CommandLine parent) {
        Set<String> names = parent.getSubcommands().keySet();
        Optional<String> synonym = Optional.ofNullable(SYNONYMS.get(typed.toLowerCase(Locale.ROOT)));
        return synonym.filter(names::contains)
                .or(() -> NearestName.find(typed, names))
                .map(name -> parent.getCommandSpec().qualifiedName() + " " + name)
                .or(() -> synonym.or(() -> Optional.of(typed))
                        .filter(Commands::exists)
                        .map(name -> "tidemark " + name));
    }

    private static String question(Optional<String> name) {
        return name.map(meant -> ". Did you mean " + meant + "?").orElse("");
    }

    static String nameOf(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return Arrays.stream(option.names())
                    .filter(name -> name.startsWith("--"))
                    .findFirst()
                    .orElse(option.longestName());
        }
        return argument.paramLabel();
    }
}
