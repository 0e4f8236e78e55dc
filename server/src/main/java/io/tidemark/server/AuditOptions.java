package io.tidemark.server;

import io.tidemark.audit.AuditScope;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Options of the command {@code tidemark audit}. */
record AuditOptions(StorageBackend location, AuditScope scope) {
    static final String USAGE = """
        usage: tidemark audit [--deep] [--topic TOPIC]... [--garbage-days N]
                              [--data DIR | --table TABLE --bucket BUCKET [--region REGION] [--endpoint URL]]

          Checks the stored data for errors. Changes nothing.

          --data DIR         data directory; no server may be using it (default ./.tidemark)
          --table TABLE      DynamoDB table; credentials come from the environment
          --bucket BUCKET    S3 bucket
          --region REGION    AWS region of the table and the bucket (default: from the environment)
          --endpoint URL     URL of an AWS emulator, such as LocalStack
          --deep             read every byte of every batch; otherwise only check that its object exists
          --topic TOPIC      check only this topic; may be repeated
          --garbage-days N   report orphan objects older than N days if no sweep has started
                             in that time (default 2)
          --help             print this and exit

        Exit status: 0 if no errors were found, 1 if errors were found, 2 if the check failed.
        """;

    private static final int MAX_GARBAGE_DAYS = 365;

    /**
     * Reads the command-line arguments of {@code tidemark audit}.
     *
     * @return the options; absent if the user asks for help
     * @throws IllegalArgumentException with the reason if an argument is wrong
     */
    static Optional<AuditOptions> parse(List<String> arguments) {
        if (CommandLineArguments.askForHelp(arguments)) {
            return Optional.empty();
        }
        CommandLineArguments rest = new CommandLineArguments(arguments);
        Map<String, String> location = new HashMap<>();
        Set<TopicName> topics = new HashSet<>();
        boolean deep = false;
        Duration garbageAge = AuditScope.DEFAULT_MAX_ORPHAN_AGE;
        while (!rest.isEmpty()) {
            String name = rest.next();
            switch (name) {
                case "--deep" -> deep = true;
                case "--garbage-days" -> garbageAge = Duration.ofDays(rest.numberOf(name, 1, MAX_GARBAGE_DAYS));
                case "--topic" -> topics.add(new TopicName(rest.valueOf(name)));
                case "--data", "--table", "--bucket", "--endpoint", "--region" ->
                    location.put(name, rest.valueOf(name));
                default -> throw new IllegalArgumentException("unknown option " + name);
            }
        }
        return Optional.of(new AuditOptions(StorageBackend.of(location), new AuditScope(deep, garbageAge, topics)));
    }
}
