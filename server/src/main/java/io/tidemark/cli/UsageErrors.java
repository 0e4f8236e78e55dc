package io.tidemark.cli;

import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Tells the user what is wrong with the arguments of a command. */
final class UsageErrors {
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
            return (expectsCommand ? "unknown command " : "unknown option ") + word;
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
}
