package io.tidemark.cli;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Tells the user what is wrong with the arguments of a command. */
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

    private UsageErrors() {}

    /** Prints the reason and the usage, and returns the exit status. */
    static int report(ParameterException problem) {
        CommandLine command = problem.getCommandLine();
        command.getErr().println("tidemark: " + reason(problem));
        command.usage(command.getErr());
        return ExitCode.USAGE;
    }

    private static String reason(ParameterException problem) {
        if (problem instanceof UnmatchedArgumentException unmatched) {
            String word = unmatched.getUnmatched().get(0);
            boolean expectsCommand = !problem.getCommandLine().getSubcommands().isEmpty() && !word.startsWith("-");
            return expectsCommand
                    ? "unknown command " + word + suggestion(word, problem.getCommandLine())
                    : "unknown option " + word;
        }
        if (problem instanceof MissingParameterException missing
                && missing.getMissing().size() == 1
                && missing.getMissing().get(0) instanceof OptionSpec option) {
            return option.longestName() + " needs a value";
        }
        if (problem.getArgSpec() instanceof OptionSpec option && problem.getValue() != null) {
            if (problem.getValue().isBlank()) {
                return option.longestName() + " needs a value";
            }
            if (problem.getCause() instanceof TypeConversionException conversion) {
                return option.longestName() + " " + conversion.getMessage();
            }
        }
        return String.valueOf(problem.getMessage());
    }

    /** Looks among the commands of this level, and then of the top one: rpk has "topic consume". */
    private static String suggestion(String typed, CommandLine parent) {
        String word = typed.toLowerCase(Locale.ROOT);
        Set<String> names = parent.getSubcommands().keySet();
        Optional<String> synonym = Optional.ofNullable(SYNONYMS.get(word));
        return synonym.filter(names::contains)
                .or(() -> names.stream()
                        .filter(name -> word.length() > 2 && (name.startsWith(word) || word.startsWith(name)))
                        .findFirst())
                .map(name -> parent.getCommandSpec().qualifiedName() + " " + name)
                .or(() -> synonym.filter(Main::isCommand).map(name -> "tidemark " + name))
                .map(command -> ". Did you mean \"" + command + "\"?")
                .orElse("");
    }
}
