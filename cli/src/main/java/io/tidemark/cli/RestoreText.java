package io.tidemark.cli;

import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.store.aws.AwsSettings;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the lines of {@code tidemark restore}, and writes commands for the deployment that a user can paste into a shell. */
record RestoreText(PrintWriter out, PrintWriter err, AwsSettings deployment) {
    static final String PRODUCERS = "Restart idempotent and transactional Kafka producers, or their writes can fail.";

    String table() {
        return deployment.table();
    }

    /** Prints a line in the columns of {@code repair} and {@code audit}. */
    void say(String label, String line) {
        out.println("%-10s%s".formatted(label, Terminal.safe(line)));
        out.flush();
    }

    void command(String command) {
        say("", "  " + command);
    }

    void warn(String warning) {
        err.println("Warning: " + Terminal.safe(warning));
        err.flush();
    }

    Progress progress() {
        return new Progress(err);
    }

    /** Returns a command that opens this table with the bucket of the deployment. */
    String tidemark(String command, String table, String... options) {
        List<String> words =
                new ArrayList<>(List.of("tidemark", command, "--table", table, "--bucket", deployment.bucket()));
        words.addAll(storageOptions("--endpoint"));
        words.addAll(List.of(options));
        return shell(words);
    }

    String resumption(String table) {
        return tidemark("restore", table, "--resume-maintenance");
    }

    String aws(String command, String table, String... options) {
        List<String> words = new ArrayList<>(List.of("aws", "dynamodb", command, "--table-name", table));
        words.addAll(storageOptions("--endpoint-url"));
        words.addAll(List.of(options));
        return shell(words);
    }

    private List<String> storageOptions(String endpointOption) {
        List<String> words = new ArrayList<>();
        deployment.region().ifPresent(region -> words.addAll(List.of("--region", region)));
        deployment.endpoint().ifPresent(url -> words.addAll(List.of(endpointOption, url.toString())));
        return words;
    }

    static String shell(List<String> words) {
        return words.stream().map(Terminal::forShell).collect(Collectors.joining(" "));
    }
}
