package io.tidemark.cli;

import io.tidemark.cli.client.ClientPreloader;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Terminal;
import io.tidemark.server.LastingLog;
import io.tidemark.server.StartupException;
import io.tidemark.topic.ZoneNames;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/**
 * The command {@code tidemark}. It runs the command that the first argument names.
 *
 * <p>A command is a {@code Callable} that returns its exit status. It throws {@link ParameterException} for wrong
 * arguments (status 2, two lines), and {@link StartupException} or {@link CommandFailure} for other problems that the user can fix (status
 * 1, one line).
 */
@Command(
        name = "tidemark",
        customSynopsis = "tidemark COMMAND [OPTION...]",
        description = "a serverless event log with Apache Kafka's semantics",
        versionProvider = Version.class,
        footer = {
            "Run \"tidemark COMMAND --help\" to see a command's options.",
            "",
            "Tidemark requires Java 25 or later. It uses the Java in JAVA_HOME, or else the first"
                    + " one on the PATH. In a clone of the repository, this must be a JDK."
                    + " To pass options to Java, such as -Xmx4g for more memory, set TIDEMARK_JAVA_OPTIONS."
        })
public final class Main {
    private static final int HELP_WIDTH = 100;

    /** The labels of the positional arguments that name a resource, each with its wording in an error message. */
    private static final Map<String, String> NAME_ARGUMENTS =
            Map.of("TOPIC", "topic name", "GROUP", "group name", "SUBJECT", "subject name", "NAME", "name");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "show this help and exit")
    boolean help;

    @Option(
            names = "--version",
            versionHelp = true,
            description = "show the version and the newest storage layout, and exit")
    boolean version;

    private Main() {}

    @SuppressWarnings("DefaultCharset") // the output has the encoding of the terminal
    public static void main(String[] arguments) {
        prepare(List.of(arguments));
        int status = run(
                List.of(arguments),
                new Output(new FileOutputStream(FileDescriptor.out), Path.of("/dev/stdout")),
                new PrintWriter(System.err, true));
        // The commands "local" and "page" return when they are ready. Their threads must go on.
        if (status != ExitCode.OK) {
            System.exit(status);
        }
    }

    /** Sets up the process for a command. */
    static void prepare(List<String> arguments) {
        // Java reads this when the first logger is created.
        System.getProperties().putIfAbsent("java.util.logging.manager", LastingLog.class.getName());
        // picocli would open each jar to look for Groovy.
        System.setProperty("picocli.disable.closures", "true");
        if (!arguments.isEmpty() && Commands.callsApi(arguments.get(0))) {
            ClientPreloader.start();
        }
    }

    /** Runs a command, and returns its exit status. */
    public static int run(List<String> arguments, Output out, PrintWriter err) {
        CommandLine parser = parser(Commands.neededFor(arguments, asksForHelp(arguments)))
                .setOut(out)
                .setErr(err);
        try {
            CommandLine command = namedCommand(parser, arguments);
            if (asksForHelp(arguments)) {
                command.usage(out);
                return ExitCode.OK;
            }
            return parser.execute(arguments.toArray(String[]::new));
        } finally {
            out.flush();
            err.flush();
        }
    }

    /** Returns a parser that knows all commands. */
    static CommandLine parser() {
        return parser(Commands.all());
    }

    static CommandLine parser(List<CommandLine> commands) {
        CommandLine parser = new CommandLine(new Main());
        // With a method reference to CommandLine, Java would leave that class out of the class data archive.
        for (CommandLine command : commands) {
            parser.addSubcommand(command);
        }
        layOutHelp(parser);
        // The word after an option is its value, whatever it looks like. A repeated value is no error.
        return parser.registerConverter(
                        ZoneId.class, converter(ZoneNames::find, "a time zone such as UTC, Europe/Berlin or +02:00"))
                .registerConverter(
                        Charset.class, converter(Charset::forName, "an encoding such as windows-1252 or UTF-16LE"))
                .setExpandAtFiles(false)
                .setAllowOptionsAsOptionParameters(true)
                .setAllowSubcommandsAsOptionParameters(true)
                .setOverwrittenOptionsAllowed(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(Main::execute)
                .setParameterExceptionHandler(UsageErrors::report)
                .setExecutionExceptionHandler(Main::reportFailure);
    }

    /** picocli's own message for a wrong value names Java's classes. */
    private static <T> ITypeConverter<T> converter(Function<String, T> parse, String expected) {
        return text -> {
            try {
                return parse.apply(text);
            } catch (DateTimeException | IllegalArgumentException _) {
                throw new TypeConversionException("must be " + expected + ", not " + text);
            }
        };
    }

    private static void layOutHelp(CommandLine command) {
        command.getCommandSpec()
                .usageMessage()
                .width(HELP_WIDTH)
                .longOptionsMaxWidth(HELP_WIDTH / 3)
                .sortOptions(false)
                .abbreviateSynopsis(true)
                .synopsisHeading("usage: ")
                .descriptionHeading("%n")
                .optionListHeading("%n")
                .commandListHeading("%n")
                .footerHeading("%n");
        command.getSubcommands().values().forEach(Main::layOutHelp);
    }

    /** A user who asks for help gets it, even if other arguments are wrong. */
    private static boolean asksForHelp(List<String> arguments) {
        return arguments.indexOf("help") == 0
                || arguments.stream()
                        .takeWhile(word -> !word.equals("--"))
                        .anyMatch(word -> word.equals("--help") || word.equals("-h"));
    }

    /** Returns the command that the arguments name. Its usage shows the name that the user typed, also an alias. */
    private static CommandLine namedCommand(CommandLine parser, List<String> arguments) {
        CommandLine command = parser;
        for (String word : arguments) {
            CommandLine named = command.getSubcommands().get(word);
            if (named != null) {
                command = named.setCommandName(word);
            }
        }
        return command;
    }

    private static int execute(ParseResult parsed) {
        if (!parsed.hasSubcommand() && !parsed.isVersionHelpRequested()) {
            CommandLine parser = parsed.commandSpec().commandLine();
            parser.usage(parser.getErr());
            return ExitCode.USAGE;
        }
        for (CommandLine command : parsed.asCommandLineList()) {
            if (command.isUsageHelpRequested()) {
                throw new ParameterException(command, "use -h by itself, or put -- before a value that begins with -");
            }
            for (ArgSpec option : command.getParseResult().matchedOptions()) {
                // Only a separator can be a space or a tab.
                boolean allowsBlank = option.paramLabel().equals("SEPARATOR");
                if (option.originalStringValues().stream().anyMatch(allowsBlank ? String::isEmpty : String::isBlank)) {
                    throw new ParameterException(command, "blank value", option, "");
                }
            }
            refuseEmptyNames(command);
        }
        if (parsed.originalArgs().stream().anyMatch(word -> word.contains("\uFFFD"))) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(), "an argument is not valid text in your locale's encoding");
        }
        refuseSecondValues(parsed.asCommandLineList());
        return new RunLast().execute(parsed);
    }

    /** An unset shell variable gives an empty name. In a URL, that would address a different route, or none. */
    private static void refuseEmptyNames(CommandLine command) {
        for (ArgSpec argument : command.getParseResult().matchedPositionals()) {
            String noun = NAME_ARGUMENTS.get(argument.paramLabel());
            if (noun != null && argument.originalStringValues().contains("")) {
                throw new ParameterException(command, "the " + noun + " is empty");
            }
        }
    }

    /** picocli would keep only the last value of an option, or of a name in NAME=VALUE. */
    private static void refuseSecondValues(List<CommandLine> commands) {
        Map<String, Set<String>> values = new LinkedHashMap<>();
        List<ArgSpec> arguments = commands.stream()
                .flatMap(command -> command.getParseResult().matchedArgs().stream())
                .toList();
        for (ArgSpec argument : arguments) {
            for (String value : argument.originalStringValues()) {
                if (argument.typeInfo().isMap() || !argument.isMultiValue()) {
                    String name = argument.typeInfo().isMap() ? value.split("=", 2)[0] : UsageErrors.nameOf(argument);
                    values.computeIfAbsent(name, _ -> new HashSet<>()).add(value);
                }
            }
        }
        values.forEach((name, given) -> {
            if (given.size() > 1) {
                throw new ParameterException(
                        commands.getLast(), name + " is given more than once, but takes only one value");
            }
        });
    }

    private static int reportFailure(Exception failure, CommandLine command, ParseResult parsed) throws Exception {
        if (failure instanceof Output.ClosedException) {
            return ExitCode.OK;
        }
        String message = switch (failure) {
            case CommandFailure expected -> Terminal.safe(expected.getMessage() + expected.hint());
            case StartupException _ -> failure.getMessage();
            default -> throw failure;
        };
        command.getErr().println("tidemark: " + message);
        return ExitCode.SOFTWARE;
    }
}
