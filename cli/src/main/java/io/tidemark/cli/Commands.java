package io.tidemark.cli;

import static picocli.CommandLine.Model.CommandSpec.DEFAULT_COMMAND_NAME;

import io.tidemark.cli.access.AclsCommand;
import io.tidemark.cli.access.UsersCommand;
import io.tidemark.cli.check.CheckCommand;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.load.LoadCommand;
import io.tidemark.cli.manage.ApplyCommand;
import io.tidemark.cli.manage.CostCommand;
import io.tidemark.cli.manage.EraseCommand;
import io.tidemark.cli.manage.GroupsCommand;
import io.tidemark.cli.manage.QueuesCommand;
import io.tidemark.cli.manage.QuotasCommand;
import io.tidemark.cli.manage.SubscriptionsCommand;
import io.tidemark.cli.manage.TablesCommand;
import io.tidemark.cli.manage.TopicsCommand;
import io.tidemark.cli.page.PageCommand;
import io.tidemark.cli.records.HistogramCommand;
import io.tidemark.cli.records.ReadCommand;
import io.tidemark.cli.records.StatsCommand;
import io.tidemark.cli.records.TailCommand;
import io.tidemark.cli.records.WriteCommand;
import io.tidemark.cli.schemas.SchemasCommand;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Builds picocli's models of the commands. That takes much of a short command's time, so it leaves out those that do
 * not run. A class with subcommands in its methods says {@code addMethodSubcommands = false}, and gets them here.
 */
final class Commands {
    private static final List<Class<?>> COMMANDS = List.of(
            // in the order of the help
            LocalCommand.class,
            LoadCommand.class,
            WriteCommand.class,
            EraseCommand.class,
            ReadCommand.class,
            TailCommand.class,
            HistogramCommand.class,
            StatsCommand.class,
            TopicsCommand.class,
            ApplyCommand.class,
            GroupsCommand.class,
            SubscriptionsCommand.class,
            QueuesCommand.class,
            TablesCommand.class,
            SchemasCommand.class,
            PageCommand.class,
            CheckCommand.class,
            CostCommand.class,
            UsersCommand.class,
            AclsCommand.class,
            QuotasCommand.class,
            AuditCommand.class,
            RestoreCommand.class,
            RepairCommand.class,
            CopyCommand.class,
            MigrateCommand.class,
            AdoptBucketCommand.class,
            CompletionCommand.class);

    private Commands() {}

    static List<CommandLine> all() {
        return COMMANDS.stream().map(type -> model(type, methods(type))).toList();
    }

    /** The help lists all subcommands, and the message for a wrong word suggests one. */
    static List<CommandLine> neededFor(List<String> arguments, boolean isHelp) {
        return arguments.stream()
                .findFirst()
                .flatMap(Commands::find)
                .map(type -> List.of(model(
                        type, isHelp ? methods(type) : neededMethods(type, arguments.subList(1, arguments.size())))))
                .orElseGet(Commands::all);
    }

    static boolean exists(String name) {
        return find(name).isPresent();
    }

    static boolean callsApi(String name) {
        return find(name).stream()
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .anyMatch(field -> field.getType() == ConnectionOptions.class);
    }

    private static Optional<Class<?>> find(String name) {
        return COMMANDS.stream()
                .filter(type -> hasName(type.getAnnotation(Command.class), name))
                .findFirst();
    }

    private static List<Method> neededMethods(Class<?> type, List<String> words) {
        if (words.stream().allMatch(word -> word.startsWith("--"))) {
            return List.of();
        }
        List<Method> all = methods(type);
        return all.stream()
                .filter(method -> hasName(method, words.get(0)))
                .findFirst()
                .map(List::of)
                .orElse(all);
    }

    private static boolean hasName(Method method, String name) {
        Command command = method.getAnnotation(Command.class);
        return hasName(command, name)
                || (command.name().equals(DEFAULT_COMMAND_NAME)
                        && method.getName().equals(name));
    }

    private static boolean hasName(Command command, String name) {
        return command.name().equals(name) || List.of(command.aliases()).contains(name);
    }

    private static List<Method> methods(Class<?> type) {
        return CommandLine.getCommandMethods(type, null);
    }

    private static CommandLine model(Class<?> type, List<Method> methods) {
        CommandLine command = new CommandLine(type);
        for (Method method : methods) {
            command.addSubcommand(method);
        }
        return command;
    }
}
